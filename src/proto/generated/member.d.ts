// Generated from src/proto/member.proto by `npm run generate`. Do not edit.
import * as $protobuf from "../protobuf.ts";
import Long = require("long");

/** Namespace quorate. */
export namespace quorate {

    /** Namespace member. */
    namespace member {

        /** Method enum. */
        enum Method {

            /** METHOD_UNSPECIFIED value */
            METHOD_UNSPECIFIED = 0,

            /** RANGE value */
            RANGE = 1,

            /** PUT value */
            PUT = 2,

            /** DELETE_RANGE value */
            DELETE_RANGE = 3,

            /** TXN value */
            TXN = 4,

            /** COMPACT value */
            COMPACT = 5,

            /** LEASE_GRANT value */
            LEASE_GRANT = 6,

            /** LEASE_REVOKE value */
            LEASE_REVOKE = 7,

            /** LEASE_KEEP_ALIVE value */
            LEASE_KEEP_ALIVE = 8,

            /** LEASE_TIME_TO_LIVE value */
            LEASE_TIME_TO_LIVE = 9,

            /** LEASE_LEASES value */
            LEASE_LEASES = 10,

            /** LEASE_KEEP_ALIVES value */
            LEASE_KEEP_ALIVES = 19,

            /** STATUS value */
            STATUS = 11,

            /** HASH_KV value */
            HASH_KV = 12,

            /** CHECK value */
            CHECK = 13,

            /** CREATE value */
            CREATE = 14,

            /** NEXT value */
            NEXT = 15,

            /** MEMBER_LIST value */
            MEMBER_LIST = 16,

            /** METRICS value */
            METRICS = 18,

            /** EVENTS value */
            EVENTS = 20,

            /** ALARM value */
            ALARM = 30,

            /** DEFRAGMENT value */
            DEFRAGMENT = 31,

            /** HASH value */
            HASH = 32,

            /** MOVE_LEADER value */
            MOVE_LEADER = 33,

            /** DOWNGRADE value */
            DOWNGRADE = 34,

            /** AUTH_ENABLE value */
            AUTH_ENABLE = 60,

            /** AUTH_DISABLE value */
            AUTH_DISABLE = 61,

            /** AUTH_STATUS value */
            AUTH_STATUS = 62,

            /** AUTHENTICATE value */
            AUTHENTICATE = 63,

            /** USER_ADD value */
            USER_ADD = 64,

            /** USER_GET value */
            USER_GET = 65,

            /** USER_LIST value */
            USER_LIST = 66,

            /** USER_DELETE value */
            USER_DELETE = 67,

            /** USER_CHANGE_PASSWORD value */
            USER_CHANGE_PASSWORD = 68,

            /** USER_GRANT_ROLE value */
            USER_GRANT_ROLE = 69,

            /** USER_REVOKE_ROLE value */
            USER_REVOKE_ROLE = 70,

            /** ROLE_ADD value */
            ROLE_ADD = 71,

            /** ROLE_GET value */
            ROLE_GET = 72,

            /** ROLE_LIST value */
            ROLE_LIST = 73,

            /** ROLE_DELETE value */
            ROLE_DELETE = 74,

            /** ROLE_GRANT_PERMISSION value */
            ROLE_GRANT_PERMISSION = 75,

            /** ROLE_REVOKE_PERMISSION value */
            ROLE_REVOKE_PERMISSION = 76,

            /** AUTH_RECORD value */
            AUTH_RECORD = 77,

            /** AUTH_BOOTSTRAP value */
            AUTH_BOOTSTRAP = 78,

            /** RAISE_FORMAT value */
            RAISE_FORMAT = 95,

            /** FORMAT_STATUS value */
            FORMAT_STATUS = 120,

            /** RESTART value */
            RESTART = 180,

            /** AUTH_ADMIT value */
            AUTH_ADMIT = 80,

            /** AUTH_RIGHT value */
            AUTH_RIGHT = 81,

            /** AUTH_WRONG value */
            AUTH_WRONG = 82,

            /** AUTH_TOKEN_USE value */
            AUTH_TOKEN_USE = 79,

            /** SNAPSHOT value */
            SNAPSHOT = 110,

            /** RESTORE value */
            RESTORE = 111,

            /** HOLD value */
            HOLD = 112,

            /** MEMBER_ADD value */
            MEMBER_ADD = 40,

            /** MEMBER_PROMOTE value */
            MEMBER_PROMOTE = 41,

            /** MEMBER_UPDATE value */
            MEMBER_UPDATE = 42,

            /** MEMBER_REMOVE value */
            MEMBER_REMOVE = 43,

            /** MEMBER_ADDRESSES value */
            MEMBER_ADDRESSES = 44,

            /** RECOVER value */
            RECOVER = 45,

            /** CLUSTER_FIND value */
            CLUSTER_FIND = 100,

            /** CLUSTER_LIST value */
            CLUSTER_LIST = 101,

            /** CLUSTER_CHANGE value */
            CLUSTER_CHANGE = 102,

            /** REPLACE value */
            REPLACE = 160,

            /** SETTLE value */
            SETTLE = 250,

            /** SETTLE_POLL value */
            SETTLE_POLL = 251,

            /** GET_CACHE_LIFETIME value */
            GET_CACHE_LIFETIME = 252,

            /** SET_CACHE_LIFETIME value */
            SET_CACHE_LIFETIME = 253,

            /** SHORTEN_SETTLE_WAIT value */
            SHORTEN_SETTLE_WAIT = 254,

            /** EXPIRE_REMOVAL value */
            EXPIRE_REMOVAL = 255,

            /** CONFIRM_REMOVAL value */
            CONFIRM_REMOVAL = 256,

            /** API_KEY_CREATE value */
            API_KEY_CREATE = 260,

            /** API_KEY_LIST value */
            API_KEY_LIST = 261,

            /** API_KEY_REVOKE value */
            API_KEY_REVOKE = 262,

            /** USER_CHANGE_OWN_PASSWORD value */
            USER_CHANGE_OWN_PASSWORD = 263,

            /** HISTORY value */
            HISTORY = 270,

            /** ROLLBACK value */
            ROLLBACK = 271,

            /** GET_SCHEMA value */
            GET_SCHEMA = 280
        }

        /**
         * Properties of a SettleGoal.
         * @deprecated Use quorate.member.SettleGoal.$Properties instead.
         */
        interface ISettleGoal extends quorate.member.SettleGoal.$Properties {
        }

        /** Represents a SettleGoal. */
        class SettleGoal {

            /**
             * Constructs a new SettleGoal.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.SettleGoal.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SettleGoal revision. */
            revision: (number|Long);

            /** SettleGoal lifetimeVersion. */
            lifetimeVersion: (number|Long);

            /** SettleGoal cluster. */
            cluster: (number|Long);

            /** SettleGoal timeoutMs. */
            timeoutMs: number;

            /**
             * Encodes the specified SettleGoal message. Does not implicitly {@link quorate.member.SettleGoal.verify|verify} messages.
             * @param message SettleGoal message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.SettleGoal.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SettleGoal message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.SettleGoal & quorate.member.SettleGoal.$Shape} SettleGoal
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.SettleGoal & quorate.member.SettleGoal.$Shape;
        }

        namespace SettleGoal {

            /** Properties of a SettleGoal. */
            interface $Properties {

                /** SettleGoal revision */
                revision?: (number|Long|null);

                /** SettleGoal lifetimeVersion */
                lifetimeVersion?: (number|Long|null);

                /** SettleGoal cluster */
                cluster?: (number|Long|null);

                /** SettleGoal timeoutMs */
                timeoutMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SettleGoal. */
            type $Shape = quorate.member.SettleGoal.$Properties;
        }

        /**
         * Properties of a SettleStatus.
         * @deprecated Use quorate.member.SettleStatus.$Properties instead.
         */
        interface ISettleStatus extends quorate.member.SettleStatus.$Properties {
        }

        /** Represents a SettleStatus. */
        class SettleStatus {

            /**
             * Constructs a new SettleStatus.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.SettleStatus.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SettleStatus cluster. */
            cluster: (number|Long);

            /** SettleStatus member. */
            member: (number|Long);

            /** SettleStatus reached. */
            reached: boolean;

            /** SettleStatus removed. */
            removed: boolean;

            /** SettleStatus members. */
            members: quorate.member.Member.$Properties[];

            /** SettleStatus departing. */
            departing: quorate.member.Member.$Properties[];

            /** SettleStatus waitMs. */
            waitMs: number;

            /** SettleStatus generation. */
            generation: (number|Long);

            /** SettleStatus index. */
            index: (number|Long);

            /** SettleStatus term. */
            term: (number|Long);

            /** SettleStatus revision. */
            revision: (number|Long);

            /** SettleStatus confirmed. */
            confirmed: (number|Long)[];

            /**
             * Encodes the specified SettleStatus message. Does not implicitly {@link quorate.member.SettleStatus.verify|verify} messages.
             * @param message SettleStatus message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.SettleStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SettleStatus message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.SettleStatus & quorate.member.SettleStatus.$Shape} SettleStatus
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.SettleStatus & quorate.member.SettleStatus.$Shape;
        }

        namespace SettleStatus {

            /** Properties of a SettleStatus. */
            interface $Properties {

                /** SettleStatus cluster */
                cluster?: (number|Long|null);

                /** SettleStatus member */
                member?: (number|Long|null);

                /** SettleStatus reached */
                reached?: (boolean|null);

                /** SettleStatus removed */
                removed?: (boolean|null);

                /** SettleStatus members */
                members?: (quorate.member.Member.$Properties[]|null);

                /** SettleStatus departing */
                departing?: (quorate.member.Member.$Properties[]|null);

                /** SettleStatus waitMs */
                waitMs?: (number|null);

                /** SettleStatus generation */
                generation?: (number|Long|null);

                /** SettleStatus index */
                index?: (number|Long|null);

                /** SettleStatus term */
                term?: (number|Long|null);

                /** SettleStatus revision */
                revision?: (number|Long|null);

                /** SettleStatus confirmed */
                confirmed?: ((number|Long)[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SettleStatus. */
            type $Shape = quorate.member.SettleStatus.$Properties;
        }

        /**
         * Properties of a Keepalives.
         * @deprecated Use quorate.member.Keepalives.$Properties instead.
         */
        interface IKeepalives extends quorate.member.Keepalives.$Properties {
        }

        /** Represents a Keepalives. */
        class Keepalives {

            /**
             * Constructs a new Keepalives.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.Keepalives.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Keepalives messages. */
            messages: Uint8Array[];

            /**
             * Encodes the specified Keepalives message. Does not implicitly {@link quorate.member.Keepalives.verify|verify} messages.
             * @param message Keepalives message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.Keepalives.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Keepalives message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.Keepalives & quorate.member.Keepalives.$Shape} Keepalives
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.Keepalives & quorate.member.Keepalives.$Shape;
        }

        namespace Keepalives {

            /** Properties of a Keepalives. */
            interface $Properties {

                /** Keepalives messages */
                messages?: (Uint8Array[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Keepalives. */
            type $Shape = quorate.member.Keepalives.$Properties;
        }

        /**
         * Properties of a Clusters.
         * @deprecated Use quorate.member.Clusters.$Properties instead.
         */
        interface IClusters extends quorate.member.Clusters.$Properties {
        }

        /** Represents a Clusters. */
        class Clusters {

            /**
             * Constructs a new Clusters.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.Clusters.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Clusters version. */
            version: number;

            /** Clusters lastGeneration. */
            lastGeneration: (number|Long);

            /** Clusters clusters. */
            clusters: quorate.member.ClusterRecord.$Properties[];

            /** Clusters deleted. */
            deleted: quorate.member.DeletedCluster.$Properties[];

            /** Clusters changes. */
            changes: (number|Long);

            /**
             * Encodes the specified Clusters message. Does not implicitly {@link quorate.member.Clusters.verify|verify} messages.
             * @param message Clusters message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.Clusters.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Clusters message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.Clusters & quorate.member.Clusters.$Shape} Clusters
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.Clusters & quorate.member.Clusters.$Shape;
        }

        namespace Clusters {

            /** Properties of a Clusters. */
            interface $Properties {

                /** Clusters version */
                version?: (number|null);

                /** Clusters lastGeneration */
                lastGeneration?: (number|Long|null);

                /** Clusters clusters */
                clusters?: (quorate.member.ClusterRecord.$Properties[]|null);

                /** Clusters deleted */
                deleted?: (quorate.member.DeletedCluster.$Properties[]|null);

                /** Clusters changes */
                changes?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Clusters. */
            type $Shape = quorate.member.Clusters.$Properties;
        }

        /**
         * Properties of a ClusterRecord.
         * @deprecated Use quorate.member.ClusterRecord.$Properties instead.
         */
        interface IClusterRecord extends quorate.member.ClusterRecord.$Properties {
        }

        /** Represents a ClusterRecord. */
        class ClusterRecord {

            /**
             * Constructs a new ClusterRecord.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.ClusterRecord.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ClusterRecord name. */
            name: string;

            /** ClusterRecord generation. */
            generation: (number|Long);

            /** ClusterRecord id. */
            id: (number|Long);

            /** ClusterRecord ready. */
            ready: boolean;

            /** ClusterRecord initialMembers. */
            initialMembers: quorate.member.InitialMember.$Properties[];

            /** ClusterRecord restored. */
            restored: boolean;

            /** ClusterRecord jurisdiction. */
            jurisdiction: string;

            /** ClusterRecord deploymentFormat. */
            deploymentFormat: number;

            /**
             * Encodes the specified ClusterRecord message. Does not implicitly {@link quorate.member.ClusterRecord.verify|verify} messages.
             * @param message ClusterRecord message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.ClusterRecord.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClusterRecord message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.ClusterRecord & quorate.member.ClusterRecord.$Shape} ClusterRecord
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.ClusterRecord & quorate.member.ClusterRecord.$Shape;
        }

        namespace ClusterRecord {

            /** Properties of a ClusterRecord. */
            interface $Properties {

                /** ClusterRecord name */
                name?: (string|null);

                /** ClusterRecord generation */
                generation?: (number|Long|null);

                /** ClusterRecord id */
                id?: (number|Long|null);

                /** ClusterRecord ready */
                ready?: (boolean|null);

                /** ClusterRecord initialMembers */
                initialMembers?: (quorate.member.InitialMember.$Properties[]|null);

                /** ClusterRecord restored */
                restored?: (boolean|null);

                /** ClusterRecord jurisdiction */
                jurisdiction?: (string|null);

                /** ClusterRecord deploymentFormat */
                deploymentFormat?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ClusterRecord. */
            type $Shape = quorate.member.ClusterRecord.$Properties;
        }

        /**
         * Properties of a DeletedCluster.
         * @deprecated Use quorate.member.DeletedCluster.$Properties instead.
         */
        interface IDeletedCluster extends quorate.member.DeletedCluster.$Properties {
        }

        /** Represents a DeletedCluster. */
        class DeletedCluster {

            /**
             * Constructs a new DeletedCluster.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.DeletedCluster.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DeletedCluster name. */
            name: string;

            /** DeletedCluster generation. */
            generation: (number|Long);

            /** DeletedCluster id. */
            id: (number|Long);

            /** DeletedCluster objects. */
            objects: quorate.member.DeletedObject.$Properties[];

            /** DeletedCluster attempts. */
            attempts: number;

            /** DeletedCluster next. */
            next: (number|Long);

            /**
             * Encodes the specified DeletedCluster message. Does not implicitly {@link quorate.member.DeletedCluster.verify|verify} messages.
             * @param message DeletedCluster message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.DeletedCluster.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DeletedCluster message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.DeletedCluster & quorate.member.DeletedCluster.$Shape} DeletedCluster
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.DeletedCluster & quorate.member.DeletedCluster.$Shape;
        }

        namespace DeletedCluster {

            /** Properties of a DeletedCluster. */
            interface $Properties {

                /** DeletedCluster name */
                name?: (string|null);

                /** DeletedCluster generation */
                generation?: (number|Long|null);

                /** DeletedCluster id */
                id?: (number|Long|null);

                /** DeletedCluster objects */
                objects?: (quorate.member.DeletedObject.$Properties[]|null);

                /** DeletedCluster attempts */
                attempts?: (number|null);

                /** DeletedCluster next */
                next?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DeletedCluster. */
            type $Shape = quorate.member.DeletedCluster.$Properties;
        }

        /**
         * Properties of a DeletedObject.
         * @deprecated Use quorate.member.DeletedObject.$Properties instead.
         */
        interface IDeletedObject extends quorate.member.DeletedObject.$Properties {
        }

        /** Represents a DeletedObject. */
        class DeletedObject {

            /**
             * Constructs a new DeletedObject.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.DeletedObject.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DeletedObject object. */
            object: string;

            /** DeletedObject wiped. */
            wiped: boolean;

            /**
             * Encodes the specified DeletedObject message. Does not implicitly {@link quorate.member.DeletedObject.verify|verify} messages.
             * @param message DeletedObject message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.DeletedObject.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DeletedObject message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.DeletedObject & quorate.member.DeletedObject.$Shape} DeletedObject
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.DeletedObject & quorate.member.DeletedObject.$Shape;
        }

        namespace DeletedObject {

            /** Properties of a DeletedObject. */
            interface $Properties {

                /** DeletedObject object */
                object?: (string|null);

                /** DeletedObject wiped */
                wiped?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DeletedObject. */
            type $Shape = quorate.member.DeletedObject.$Properties;
        }

        /**
         * Properties of a ClusterChange.
         * @deprecated Use quorate.member.ClusterChange.$Properties instead.
         */
        interface IClusterChange extends quorate.member.ClusterChange.$Properties {
        }

        /** Represents a ClusterChange. */
        class ClusterChange {

            /**
             * Constructs a new ClusterChange.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.ClusterChange.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ClusterChange create. */
            create?: (quorate.member.ClusterRecord.$Properties|null);

            /** ClusterChange ready. */
            ready?: (number|Long|null);

            /** ClusterChange remove. */
            remove?: (string|null);

            /** ClusterChange deletionRound. */
            deletionRound?: (quorate.member.DeletionRound.$Properties|null);

            /** ClusterChange inherit. */
            inherit?: (quorate.member.Clusters.$Properties|null);

            /** ClusterChange change. */
            change?: ("create"|"ready"|"remove"|"deletionRound"|"inherit");

            /**
             * Encodes the specified ClusterChange message. Does not implicitly {@link quorate.member.ClusterChange.verify|verify} messages.
             * @param message ClusterChange message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.ClusterChange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClusterChange message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.ClusterChange & quorate.member.ClusterChange.$Shape} ClusterChange
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.ClusterChange & quorate.member.ClusterChange.$Shape;
        }

        namespace ClusterChange {

            /** Properties of a ClusterChange. */
            interface $Properties {

                /** ClusterChange create */
                create?: (quorate.member.ClusterRecord.$Properties|null);

                /** ClusterChange ready */
                ready?: (number|Long|null);

                /** ClusterChange remove */
                remove?: (string|null);

                /** ClusterChange deletionRound */
                deletionRound?: (quorate.member.DeletionRound.$Properties|null);

                /** ClusterChange inherit */
                inherit?: (quorate.member.Clusters.$Properties|null);

                /** ClusterChange change */
                change?: ("create"|"ready"|"remove"|"deletionRound"|"inherit");

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Narrowed shape of a ClusterChange. */
            type $Shape = {
              create?: quorate.member.ClusterRecord.$Shape|null;
              ready?: number|Long|null;
              remove?: string|null;
              deletionRound?: quorate.member.DeletionRound.$Shape|null;
              inherit?: quorate.member.Clusters.$Shape|null;
              $unknowns?: Uint8Array[];
            } & (
              ({ change?: undefined; create?: null; ready?: null; remove?: null; deletionRound?: null; inherit?: null }|{ change?: "create"; create: quorate.member.ClusterRecord.$Shape; ready?: null; remove?: null; deletionRound?: null; inherit?: null }|{ change?: "ready"; create?: null; ready: number|Long; remove?: null; deletionRound?: null; inherit?: null }|{ change?: "remove"; create?: null; ready?: null; remove: string; deletionRound?: null; inherit?: null }|{ change?: "deletionRound"; create?: null; ready?: null; remove?: null; deletionRound: quorate.member.DeletionRound.$Shape; inherit?: null }|{ change?: "inherit"; create?: null; ready?: null; remove?: null; deletionRound?: null; inherit: quorate.member.Clusters.$Shape })
            );
        }

        /**
         * Properties of a DeletionRound.
         * @deprecated Use quorate.member.DeletionRound.$Properties instead.
         */
        interface IDeletionRound extends quorate.member.DeletionRound.$Properties {
        }

        /** Represents a DeletionRound. */
        class DeletionRound {

            /**
             * Constructs a new DeletionRound.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.DeletionRound.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DeletionRound generation. */
            generation: (number|Long);

            /** DeletionRound wiped. */
            wiped: string[];

            /** DeletionRound found. */
            found: string[];

            /** DeletionRound attempts. */
            attempts: number;

            /** DeletionRound next. */
            next: (number|Long);

            /**
             * Encodes the specified DeletionRound message. Does not implicitly {@link quorate.member.DeletionRound.verify|verify} messages.
             * @param message DeletionRound message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.DeletionRound.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DeletionRound message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.DeletionRound & quorate.member.DeletionRound.$Shape} DeletionRound
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.DeletionRound & quorate.member.DeletionRound.$Shape;
        }

        namespace DeletionRound {

            /** Properties of a DeletionRound. */
            interface $Properties {

                /** DeletionRound generation */
                generation?: (number|Long|null);

                /** DeletionRound wiped */
                wiped?: (string[]|null);

                /** DeletionRound found */
                found?: (string[]|null);

                /** DeletionRound attempts */
                attempts?: (number|null);

                /** DeletionRound next */
                next?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DeletionRound. */
            type $Shape = quorate.member.DeletionRound.$Properties;
        }

        /**
         * Properties of a Wipe.
         * @deprecated Use quorate.member.Wipe.$Properties instead.
         */
        interface IWipe extends quorate.member.Wipe.$Properties {
        }

        /** Represents a Wipe. */
        class Wipe {

            /**
             * Constructs a new Wipe.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.Wipe.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Wipe clusterName. */
            clusterName: string;

            /** Wipe cluster. */
            cluster: (number|Long);

            /**
             * Encodes the specified Wipe message. Does not implicitly {@link quorate.member.Wipe.verify|verify} messages.
             * @param message Wipe message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.Wipe.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Wipe message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.Wipe & quorate.member.Wipe.$Shape} Wipe
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.Wipe & quorate.member.Wipe.$Shape;
        }

        namespace Wipe {

            /** Properties of a Wipe. */
            interface $Properties {

                /** Wipe clusterName */
                clusterName?: (string|null);

                /** Wipe cluster */
                cluster?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Wipe. */
            type $Shape = quorate.member.Wipe.$Properties;
        }

        /**
         * Properties of a RecoverRequest.
         * @deprecated Use quorate.member.RecoverRequest.$Properties instead.
         */
        interface IRecoverRequest extends quorate.member.RecoverRequest.$Properties {
        }

        /** Represents a RecoverRequest. */
        class RecoverRequest {

            /**
             * Constructs a new RecoverRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.RecoverRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RecoverRequest force. */
            force: boolean;

            /**
             * Encodes the specified RecoverRequest message. Does not implicitly {@link quorate.member.RecoverRequest.verify|verify} messages.
             * @param message RecoverRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.RecoverRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RecoverRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.RecoverRequest & quorate.member.RecoverRequest.$Shape} RecoverRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.RecoverRequest & quorate.member.RecoverRequest.$Shape;
        }

        namespace RecoverRequest {

            /** Properties of a RecoverRequest. */
            interface $Properties {

                /** RecoverRequest force */
                force?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RecoverRequest. */
            type $Shape = quorate.member.RecoverRequest.$Properties;
        }

        /**
         * Properties of a Recovered.
         * @deprecated Use quorate.member.Recovered.$Properties instead.
         */
        interface IRecovered extends quorate.member.Recovered.$Properties {
        }

        /** Represents a Recovered. */
        class Recovered {

            /**
             * Constructs a new Recovered.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.Recovered.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Recovered cluster. */
            cluster: (number|Long);

            /** Recovered member. */
            member: (number|Long);

            /** Recovered revision. */
            revision: (number|Long);

            /** Recovered unconfirmedEntries. */
            unconfirmedEntries: (number|Long);

            /** Recovered lost. */
            lost: string[];

            /**
             * Encodes the specified Recovered message. Does not implicitly {@link quorate.member.Recovered.verify|verify} messages.
             * @param message Recovered message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.Recovered.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Recovered message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.Recovered & quorate.member.Recovered.$Shape} Recovered
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.Recovered & quorate.member.Recovered.$Shape;
        }

        namespace Recovered {

            /** Properties of a Recovered. */
            interface $Properties {

                /** Recovered cluster */
                cluster?: (number|Long|null);

                /** Recovered member */
                member?: (number|Long|null);

                /** Recovered revision */
                revision?: (number|Long|null);

                /** Recovered unconfirmedEntries */
                unconfirmedEntries?: (number|Long|null);

                /** Recovered lost */
                lost?: (string[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Recovered. */
            type $Shape = quorate.member.Recovered.$Properties;
        }

        /**
         * Properties of a MemberAddresses.
         * @deprecated Use quorate.member.MemberAddresses.$Properties instead.
         */
        interface IMemberAddresses extends quorate.member.MemberAddresses.$Properties {
        }

        /** Represents a MemberAddresses. */
        class MemberAddresses {

            /**
             * Constructs a new MemberAddresses.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.MemberAddresses.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MemberAddresses version. */
            version: (number|Long);

            /** MemberAddresses members. */
            members: quorate.member.Member.$Properties[];

            /**
             * Encodes the specified MemberAddresses message. Does not implicitly {@link quorate.member.MemberAddresses.verify|verify} messages.
             * @param message MemberAddresses message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.MemberAddresses.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MemberAddresses message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.MemberAddresses & quorate.member.MemberAddresses.$Shape} MemberAddresses
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.MemberAddresses & quorate.member.MemberAddresses.$Shape;
        }

        namespace MemberAddresses {

            /** Properties of a MemberAddresses. */
            interface $Properties {

                /** MemberAddresses version */
                version?: (number|Long|null);

                /** MemberAddresses members */
                members?: (quorate.member.Member.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MemberAddresses. */
            type $Shape = quorate.member.MemberAddresses.$Properties;
        }

        /**
         * Properties of a RemovedMember.
         * @deprecated Use quorate.member.RemovedMember.$Properties instead.
         */
        interface IRemovedMember extends quorate.member.RemovedMember.$Properties {
        }

        /** Represents a RemovedMember. */
        class RemovedMember {

            /**
             * Constructs a new RemovedMember.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.RemovedMember.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RemovedMember version. */
            version: number;

            /** RemovedMember clusterName. */
            clusterName: string;

            /** RemovedMember cluster. */
            cluster: (number|Long);

            /** RemovedMember id. */
            id: (number|Long);

            /** RemovedMember addresses. */
            addresses?: (quorate.member.MemberAddresses.$Properties|null);

            /** RemovedMember index. */
            index: (number|Long);

            /** RemovedMember term. */
            term: (number|Long);

            /** RemovedMember deleted. */
            deleted: boolean;

            /** RemovedMember origin. */
            origin: (number|Long);

            /** RemovedMember pinnedTo. */
            pinnedTo: string;

            /** RemovedMember remains. */
            remains?: (quorate.member.Remains.$Properties|null);

            /**
             * Encodes the specified RemovedMember message. Does not implicitly {@link quorate.member.RemovedMember.verify|verify} messages.
             * @param message RemovedMember message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.RemovedMember.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RemovedMember message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.RemovedMember & quorate.member.RemovedMember.$Shape} RemovedMember
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.RemovedMember & quorate.member.RemovedMember.$Shape;
        }

        namespace RemovedMember {

            /** Properties of a RemovedMember. */
            interface $Properties {

                /** RemovedMember version */
                version?: (number|null);

                /** RemovedMember clusterName */
                clusterName?: (string|null);

                /** RemovedMember cluster */
                cluster?: (number|Long|null);

                /** RemovedMember id */
                id?: (number|Long|null);

                /** RemovedMember addresses */
                addresses?: (quorate.member.MemberAddresses.$Properties|null);

                /** RemovedMember index */
                index?: (number|Long|null);

                /** RemovedMember term */
                term?: (number|Long|null);

                /** RemovedMember deleted */
                deleted?: (boolean|null);

                /** RemovedMember origin */
                origin?: (number|Long|null);

                /** RemovedMember pinnedTo */
                pinnedTo?: (string|null);

                /** RemovedMember remains */
                remains?: (quorate.member.Remains.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RemovedMember. */
            type $Shape = quorate.member.RemovedMember.$Properties;
        }

        /**
         * Properties of a ReplaceStep.
         * @deprecated Use quorate.member.ReplaceStep.$Properties instead.
         */
        interface IReplaceStep extends quorate.member.ReplaceStep.$Properties {
        }

        /** Represents a ReplaceStep. */
        class ReplaceStep {

            /**
             * Constructs a new ReplaceStep.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.ReplaceStep.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ReplaceStep kind. */
            kind: quorate.member.ReplaceStep.Kind;

            /** ReplaceStep generation. */
            generation: number;

            /** ReplaceStep base. */
            base: number;

            /** ReplaceStep origin. */
            origin: (number|Long);

            /**
             * Encodes the specified ReplaceStep message. Does not implicitly {@link quorate.member.ReplaceStep.verify|verify} messages.
             * @param message ReplaceStep message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.ReplaceStep.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReplaceStep message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.ReplaceStep & quorate.member.ReplaceStep.$Shape} ReplaceStep
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.ReplaceStep & quorate.member.ReplaceStep.$Shape;
        }

        namespace ReplaceStep {

            /** Properties of a ReplaceStep. */
            interface $Properties {

                /** ReplaceStep kind */
                kind?: (quorate.member.ReplaceStep.Kind|null);

                /** ReplaceStep generation */
                generation?: (number|null);

                /** ReplaceStep base */
                base?: (number|null);

                /** ReplaceStep origin */
                origin?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ReplaceStep. */
            type $Shape = quorate.member.ReplaceStep.$Properties;

            /** Kind enum. */
            enum Kind {

                /** INSPECT value */
                INSPECT = 0,

                /** RETIRE value */
                RETIRE = 1,

                /** CLAIM value */
                CLAIM = 2,

                /** COMMIT value */
                COMMIT = 3
            }
        }

        /**
         * Properties of a Remains.
         * @deprecated Use quorate.member.Remains.$Properties instead.
         */
        interface IRemains extends quorate.member.Remains.$Properties {
        }

        /** Represents a Remains. */
        class Remains {

            /**
             * Constructs a new Remains.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.Remains.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Remains addresses. */
            addresses?: (quorate.member.MemberAddresses.$Properties|null);

            /** Remains formerMembers. */
            formerMembers: quorate.member.Member.$Properties[];

            /** Remains origin. */
            origin: (number|Long);

            /** Remains clusters. */
            clusters?: (quorate.member.Clusters.$Properties|null);

            /** Remains format. */
            format: number;

            /** Remains authDisabled. */
            authDisabled: boolean;

            /** Remains successor. */
            successor: number;

            /** Remains lastClaimed. */
            lastClaimed: number;

            /** Remains lastDecided. */
            lastDecided: number;

            /** Remains cacheLifetimeMs. */
            cacheLifetimeMs?: (number|null);

            /**
             * Encodes the specified Remains message. Does not implicitly {@link quorate.member.Remains.verify|verify} messages.
             * @param message Remains message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.Remains.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Remains message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.Remains & quorate.member.Remains.$Shape} Remains
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.Remains & quorate.member.Remains.$Shape;
        }

        namespace Remains {

            /** Properties of a Remains. */
            interface $Properties {

                /** Remains addresses */
                addresses?: (quorate.member.MemberAddresses.$Properties|null);

                /** Remains formerMembers */
                formerMembers?: (quorate.member.Member.$Properties[]|null);

                /** Remains origin */
                origin?: (number|Long|null);

                /** Remains clusters */
                clusters?: (quorate.member.Clusters.$Properties|null);

                /** Remains format */
                format?: (number|null);

                /** Remains authDisabled */
                authDisabled?: (boolean|null);

                /** Remains successor */
                successor?: (number|null);

                /** Remains lastClaimed */
                lastClaimed?: (number|null);

                /** Remains lastDecided */
                lastDecided?: (number|null);

                /** Remains cacheLifetimeMs */
                cacheLifetimeMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Remains. */
            type $Shape = quorate.member.Remains.$Properties;
        }

        /**
         * Properties of a Call.
         * @deprecated Use quorate.member.Call.$Properties instead.
         */
        interface ICall extends quorate.member.Call.$Properties {
        }

        /** Represents a Call. */
        class Call {

            /**
             * Constructs a new Call.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.Call.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Call method. */
            method: quorate.member.Method;

            /** Call body. */
            body: Uint8Array;

            /** Call requestId. */
            requestId: Uint8Array;

            /** Call clientAssignedId. */
            clientAssignedId: boolean;

            /** Call retry. */
            retry: boolean;

            /** Call ageMs. */
            ageMs: number;

            /** Call sentAt. */
            sentAt: (number|Long);

            /** Call timeoutMs. */
            timeoutMs: number;

            /** Call minRevision. */
            minRevision: (number|Long);

            /** Call requireLeader. */
            requireLeader: boolean;

            /** Call minFormat. */
            minFormat: number;

            /** Call token. */
            token: string;

            /** Call verified. */
            verified?: (quorate.member.Verified.$Properties|null);

            /** Call authRequired. */
            authRequired: boolean;

            /** Call network. */
            network: string;

            /** Call tokenSeen. */
            tokenSeen: boolean;

            /** Call accountPool. */
            accountPool: string;

            /** Call accountName. */
            accountName: string;

            /** Call isAdmission. */
            isAdmission: boolean;

            /** Call isRepeat. */
            isRepeat: boolean;

            /** Call trace. */
            trace: string;

            /** Call audited. */
            audited: boolean;

            /** Call onBehalfOf. */
            onBehalfOf?: (quorate.member.CallerIdentity.$Properties|null);

            /** Call extraParams. */
            extraParams: string;

            /** Call change. */
            change: string;

            /** Call hedge. */
            hedge: boolean;

            /**
             * Encodes the specified Call message. Does not implicitly {@link quorate.member.Call.verify|verify} messages.
             * @param message Call message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.Call.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Call message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.Call & quorate.member.Call.$Shape} Call
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.Call & quorate.member.Call.$Shape;
        }

        namespace Call {

            /** Properties of a Call. */
            interface $Properties {

                /** Call method */
                method?: (quorate.member.Method|null);

                /** Call body */
                body?: (Uint8Array|null);

                /** Call requestId */
                requestId?: (Uint8Array|null);

                /** Call clientAssignedId */
                clientAssignedId?: (boolean|null);

                /** Call retry */
                retry?: (boolean|null);

                /** Call ageMs */
                ageMs?: (number|null);

                /** Call sentAt */
                sentAt?: (number|Long|null);

                /** Call timeoutMs */
                timeoutMs?: (number|null);

                /** Call minRevision */
                minRevision?: (number|Long|null);

                /** Call requireLeader */
                requireLeader?: (boolean|null);

                /** Call minFormat */
                minFormat?: (number|null);

                /** Call token */
                token?: (string|null);

                /** Call verified */
                verified?: (quorate.member.Verified.$Properties|null);

                /** Call authRequired */
                authRequired?: (boolean|null);

                /** Call network */
                network?: (string|null);

                /** Call tokenSeen */
                tokenSeen?: (boolean|null);

                /** Call accountPool */
                accountPool?: (string|null);

                /** Call accountName */
                accountName?: (string|null);

                /** Call isAdmission */
                isAdmission?: (boolean|null);

                /** Call isRepeat */
                isRepeat?: (boolean|null);

                /** Call trace */
                trace?: (string|null);

                /** Call audited */
                audited?: (boolean|null);

                /** Call onBehalfOf */
                onBehalfOf?: (quorate.member.CallerIdentity.$Properties|null);

                /** Call extraParams */
                extraParams?: (string|null);

                /** Call change */
                change?: (string|null);

                /** Call hedge */
                hedge?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Call. */
            type $Shape = quorate.member.Call.$Properties;
        }

        /**
         * Properties of a CallerIdentity.
         * @deprecated Use quorate.member.CallerIdentity.$Properties instead.
         */
        interface ICallerIdentity extends quorate.member.CallerIdentity.$Properties {
        }

        /** Represents a CallerIdentity. */
        class CallerIdentity {

            /**
             * Constructs a new CallerIdentity.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.CallerIdentity.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CallerIdentity cluster. */
            cluster: string;

            /** CallerIdentity user. */
            user: string;

            /**
             * Encodes the specified CallerIdentity message. Does not implicitly {@link quorate.member.CallerIdentity.verify|verify} messages.
             * @param message CallerIdentity message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.CallerIdentity.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CallerIdentity message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.CallerIdentity & quorate.member.CallerIdentity.$Shape} CallerIdentity
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.CallerIdentity & quorate.member.CallerIdentity.$Shape;
        }

        namespace CallerIdentity {

            /** Properties of a CallerIdentity. */
            interface $Properties {

                /** CallerIdentity cluster */
                cluster?: (string|null);

                /** CallerIdentity user */
                user?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CallerIdentity. */
            type $Shape = quorate.member.CallerIdentity.$Properties;
        }

        /**
         * Properties of a BackupRequest.
         * @deprecated Use quorate.member.BackupRequest.$Properties instead.
         */
        interface IBackupRequest extends quorate.member.BackupRequest.$Properties {
        }

        /** Represents a BackupRequest. */
        class BackupRequest {

            /**
             * Constructs a new BackupRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.BackupRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BackupRequest cursor. */
            cursor: Uint8Array;

            /** BackupRequest sizes. */
            sizes: boolean;

            /** BackupRequest hold. */
            hold: boolean;

            /** BackupRequest linearizable. */
            linearizable: boolean;

            /** BackupRequest probe. */
            probe: boolean;

            /** BackupRequest since. */
            since: (number|Long);

            /** BackupRequest format. */
            format: number;

            /** BackupRequest allowSafeMode. */
            allowSafeMode: boolean;

            /**
             * Encodes the specified BackupRequest message. Does not implicitly {@link quorate.member.BackupRequest.verify|verify} messages.
             * @param message BackupRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.BackupRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BackupRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.BackupRequest & quorate.member.BackupRequest.$Shape} BackupRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.BackupRequest & quorate.member.BackupRequest.$Shape;
        }

        namespace BackupRequest {

            /** Properties of a BackupRequest. */
            interface $Properties {

                /** BackupRequest cursor */
                cursor?: (Uint8Array|null);

                /** BackupRequest sizes */
                sizes?: (boolean|null);

                /** BackupRequest hold */
                hold?: (boolean|null);

                /** BackupRequest linearizable */
                linearizable?: (boolean|null);

                /** BackupRequest probe */
                probe?: (boolean|null);

                /** BackupRequest since */
                since?: (number|Long|null);

                /** BackupRequest format */
                format?: (number|null);

                /** BackupRequest allowSafeMode */
                allowSafeMode?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BackupRequest. */
            type $Shape = quorate.member.BackupRequest.$Properties;
        }

        /**
         * Properties of a BackupState.
         * @deprecated Use quorate.member.BackupState.$Properties instead.
         */
        interface IBackupState extends quorate.member.BackupState.$Properties {
        }

        /** Represents a BackupState. */
        class BackupState {

            /**
             * Constructs a new BackupState.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.BackupState.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BackupState revision. */
            revision: (number|Long);

            /** BackupState compacted. */
            compacted: (number|Long);

            /** BackupState index. */
            index: (number|Long);

            /** BackupState term. */
            term: (number|Long);

            /** BackupState membership. */
            membership?: (quorate.member.Membership.$Properties|null);

            /** BackupState flags. */
            flags?: (quorate.member.Flags.$Properties|null);

            /**
             * Encodes the specified BackupState message. Does not implicitly {@link quorate.member.BackupState.verify|verify} messages.
             * @param message BackupState message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.BackupState.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BackupState message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.BackupState & quorate.member.BackupState.$Shape} BackupState
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.BackupState & quorate.member.BackupState.$Shape;
        }

        namespace BackupState {

            /** Properties of a BackupState. */
            interface $Properties {

                /** BackupState revision */
                revision?: (number|Long|null);

                /** BackupState compacted */
                compacted?: (number|Long|null);

                /** BackupState index */
                index?: (number|Long|null);

                /** BackupState term */
                term?: (number|Long|null);

                /** BackupState membership */
                membership?: (quorate.member.Membership.$Properties|null);

                /** BackupState flags */
                flags?: (quorate.member.Flags.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BackupState. */
            type $Shape = quorate.member.BackupState.$Properties;
        }

        /**
         * Properties of a RestoreStep.
         * @deprecated Use quorate.member.RestoreStep.$Properties instead.
         */
        interface IRestoreStep extends quorate.member.RestoreStep.$Properties {
        }

        /** Represents a RestoreStep. */
        class RestoreStep {

            /**
             * Constructs a new RestoreStep.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.RestoreStep.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RestoreStep id. */
            id: Uint8Array;

            /** RestoreStep start. */
            start: boolean;

            /** RestoreStep write. */
            write?: (number|Long|null);

            /** RestoreStep data. */
            data: Uint8Array;

            /** RestoreStep read. */
            read?: (number|Long|null);

            /** RestoreStep header. */
            header: Uint8Array;

            /** RestoreStep chunk. */
            chunk: Uint8Array;

            /** RestoreStep drop. */
            drop: boolean;

            /** RestoreStep cluster. */
            cluster: (number|Long);

            /**
             * Encodes the specified RestoreStep message. Does not implicitly {@link quorate.member.RestoreStep.verify|verify} messages.
             * @param message RestoreStep message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.RestoreStep.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RestoreStep message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.RestoreStep & quorate.member.RestoreStep.$Shape} RestoreStep
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.RestoreStep & quorate.member.RestoreStep.$Shape;
        }

        namespace RestoreStep {

            /** Properties of a RestoreStep. */
            interface $Properties {

                /** RestoreStep id */
                id?: (Uint8Array|null);

                /** RestoreStep start */
                start?: (boolean|null);

                /** RestoreStep write */
                write?: (number|Long|null);

                /** RestoreStep data */
                data?: (Uint8Array|null);

                /** RestoreStep read */
                read?: (number|Long|null);

                /** RestoreStep header */
                header?: (Uint8Array|null);

                /** RestoreStep chunk */
                chunk?: (Uint8Array|null);

                /** RestoreStep drop */
                drop?: (boolean|null);

                /** RestoreStep cluster */
                cluster?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RestoreStep. */
            type $Shape = quorate.member.RestoreStep.$Properties;
        }

        /**
         * Properties of a RestoreProgress.
         * @deprecated Use quorate.member.RestoreProgress.$Properties instead.
         */
        interface IRestoreProgress extends quorate.member.RestoreProgress.$Properties {
        }

        /** Represents a RestoreProgress. */
        class RestoreProgress {

            /**
             * Constructs a new RestoreProgress.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.RestoreProgress.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RestoreProgress more. */
            more: boolean;

            /** RestoreProgress created. */
            created: boolean;

            /** RestoreProgress revision. */
            revision: (number|Long);

            /** RestoreProgress compacted. */
            compacted: (number|Long);

            /** RestoreProgress sum. */
            sum: Uint8Array;

            /** RestoreProgress leases. */
            leases: Uint8Array;

            /**
             * Encodes the specified RestoreProgress message. Does not implicitly {@link quorate.member.RestoreProgress.verify|verify} messages.
             * @param message RestoreProgress message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.RestoreProgress.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RestoreProgress message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.RestoreProgress & quorate.member.RestoreProgress.$Shape} RestoreProgress
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.RestoreProgress & quorate.member.RestoreProgress.$Shape;
        }

        namespace RestoreProgress {

            /** Properties of a RestoreProgress. */
            interface $Properties {

                /** RestoreProgress more */
                more?: (boolean|null);

                /** RestoreProgress created */
                created?: (boolean|null);

                /** RestoreProgress revision */
                revision?: (number|Long|null);

                /** RestoreProgress compacted */
                compacted?: (number|Long|null);

                /** RestoreProgress sum */
                sum?: (Uint8Array|null);

                /** RestoreProgress leases */
                leases?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RestoreProgress. */
            type $Shape = quorate.member.RestoreProgress.$Properties;
        }

        /**
         * Properties of a RestoredLeases.
         * @deprecated Use quorate.member.RestoredLeases.$Properties instead.
         */
        interface IRestoredLeases extends quorate.member.RestoredLeases.$Properties {
        }

        /** Represents a RestoredLeases. */
        class RestoredLeases {

            /**
             * Constructs a new RestoredLeases.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.RestoredLeases.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RestoredLeases overdueKeys. */
            overdueKeys: number;

            /**
             * Encodes the specified RestoredLeases message. Does not implicitly {@link quorate.member.RestoredLeases.verify|verify} messages.
             * @param message RestoredLeases message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.RestoredLeases.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RestoredLeases message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.RestoredLeases & quorate.member.RestoredLeases.$Shape} RestoredLeases
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.RestoredLeases & quorate.member.RestoredLeases.$Shape;
        }

        namespace RestoredLeases {

            /** Properties of a RestoredLeases. */
            interface $Properties {

                /** RestoredLeases overdueKeys */
                overdueKeys?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RestoredLeases. */
            type $Shape = quorate.member.RestoredLeases.$Properties;
        }

        /**
         * Properties of a Restored.
         * @deprecated Use quorate.member.Restored.$Properties instead.
         */
        interface IRestored extends quorate.member.Restored.$Properties {
        }

        /** Represents a Restored. */
        class Restored {

            /**
             * Constructs a new Restored.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.Restored.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Restored id. */
            id: Uint8Array;

            /** Restored chunk. */
            chunk: Uint8Array;

            /** Restored flags. */
            flags?: (quorate.member.Flags.$Properties|null);

            /** Restored sum. */
            sum: Uint8Array;

            /**
             * Encodes the specified Restored message. Does not implicitly {@link quorate.member.Restored.verify|verify} messages.
             * @param message Restored message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.Restored.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Restored message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.Restored & quorate.member.Restored.$Shape} Restored
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.Restored & quorate.member.Restored.$Shape;
        }

        namespace Restored {

            /** Properties of a Restored. */
            interface $Properties {

                /** Restored id */
                id?: (Uint8Array|null);

                /** Restored chunk */
                chunk?: (Uint8Array|null);

                /** Restored flags */
                flags?: (quorate.member.Flags.$Properties|null);

                /** Restored sum */
                sum?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Restored. */
            type $Shape = quorate.member.Restored.$Properties;
        }

        /**
         * Properties of a Verified.
         * @deprecated Use quorate.member.Verified.$Properties instead.
         */
        interface IVerified extends quorate.member.Verified.$Properties {
        }

        /** Represents a Verified. */
        class Verified {

            /**
             * Constructs a new Verified.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.Verified.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Verified user. */
            user: string;

            /** Verified revision. */
            revision: (number|Long);

            /** Verified expires. */
            expires: (number|Long);

            /** Verified cluster. */
            cluster: string;

            /**
             * Encodes the specified Verified message. Does not implicitly {@link quorate.member.Verified.verify|verify} messages.
             * @param message Verified message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.Verified.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Verified message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.Verified & quorate.member.Verified.$Shape} Verified
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.Verified & quorate.member.Verified.$Shape;
        }

        namespace Verified {

            /** Properties of a Verified. */
            interface $Properties {

                /** Verified user */
                user?: (string|null);

                /** Verified revision */
                revision?: (number|Long|null);

                /** Verified expires */
                expires?: (number|Long|null);

                /** Verified cluster */
                cluster?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Verified. */
            type $Shape = quorate.member.Verified.$Properties;
        }

        /**
         * Properties of an AuthRecord.
         * @deprecated Use quorate.member.AuthRecord.$Properties instead.
         */
        interface IAuthRecord extends quorate.member.AuthRecord.$Properties {
        }

        /** Represents an AuthRecord. */
        class AuthRecord {

            /**
             * Constructs a new AuthRecord.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.AuthRecord.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** AuthRecord revision. */
            revision: (number|Long);

            /** AuthRecord password. */
            password: Uint8Array;

            /** AuthRecord decoy. */
            decoy: Uint8Array;

            /** AuthRecord noPassword. */
            noPassword: boolean;

            /** AuthRecord response. */
            response: Uint8Array;

            /** AuthRecord cluster. */
            cluster: string;

            /**
             * Encodes the specified AuthRecord message. Does not implicitly {@link quorate.member.AuthRecord.verify|verify} messages.
             * @param message AuthRecord message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.AuthRecord.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AuthRecord message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.AuthRecord & quorate.member.AuthRecord.$Shape} AuthRecord
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.AuthRecord & quorate.member.AuthRecord.$Shape;
        }

        namespace AuthRecord {

            /** Properties of an AuthRecord. */
            interface $Properties {

                /** AuthRecord revision */
                revision?: (number|Long|null);

                /** AuthRecord password */
                password?: (Uint8Array|null);

                /** AuthRecord decoy */
                decoy?: (Uint8Array|null);

                /** AuthRecord noPassword */
                noPassword?: (boolean|null);

                /** AuthRecord response */
                response?: (Uint8Array|null);

                /** AuthRecord cluster */
                cluster?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an AuthRecord. */
            type $Shape = quorate.member.AuthRecord.$Properties;
        }

        /**
         * Properties of an AuthenticateRequest.
         * @deprecated Use quorate.member.AuthenticateRequest.$Properties instead.
         */
        interface IAuthenticateRequest extends quorate.member.AuthenticateRequest.$Properties {
        }

        /** Represents an AuthenticateRequest. */
        class AuthenticateRequest {

            /**
             * Constructs a new AuthenticateRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.AuthenticateRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** AuthenticateRequest name. */
            name: string;

            /** AuthenticateRequest revision. */
            revision: (number|Long);

            /** AuthenticateRequest secret. */
            secret: string;

            /** AuthenticateRequest now. */
            now: (number|Long);

            /** AuthenticateRequest expires. */
            expires: (number|Long);

            /**
             * Encodes the specified AuthenticateRequest message. Does not implicitly {@link quorate.member.AuthenticateRequest.verify|verify} messages.
             * @param message AuthenticateRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.AuthenticateRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AuthenticateRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.AuthenticateRequest & quorate.member.AuthenticateRequest.$Shape} AuthenticateRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.AuthenticateRequest & quorate.member.AuthenticateRequest.$Shape;
        }

        namespace AuthenticateRequest {

            /** Properties of an AuthenticateRequest. */
            interface $Properties {

                /** AuthenticateRequest name */
                name?: (string|null);

                /** AuthenticateRequest revision */
                revision?: (number|Long|null);

                /** AuthenticateRequest secret */
                secret?: (string|null);

                /** AuthenticateRequest now */
                now?: (number|Long|null);

                /** AuthenticateRequest expires */
                expires?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an AuthenticateRequest. */
            type $Shape = quorate.member.AuthenticateRequest.$Properties;
        }

        /**
         * Properties of a NewApiKey.
         * @deprecated Use quorate.member.NewApiKey.$Properties instead.
         */
        interface INewApiKey extends quorate.member.NewApiKey.$Properties {
        }

        /** Represents a NewApiKey. */
        class NewApiKey {

            /**
             * Constructs a new NewApiKey.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.NewApiKey.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** NewApiKey name. */
            name: string;

            /** NewApiKey user. */
            user: string;

            /** NewApiKey hash. */
            hash: Uint8Array;

            /** NewApiKey created. */
            created: (number|Long);

            /**
             * Encodes the specified NewApiKey message. Does not implicitly {@link quorate.member.NewApiKey.verify|verify} messages.
             * @param message NewApiKey message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.NewApiKey.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a NewApiKey message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.NewApiKey & quorate.member.NewApiKey.$Shape} NewApiKey
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.NewApiKey & quorate.member.NewApiKey.$Shape;
        }

        namespace NewApiKey {

            /** Properties of a NewApiKey. */
            interface $Properties {

                /** NewApiKey name */
                name?: (string|null);

                /** NewApiKey user */
                user?: (string|null);

                /** NewApiKey hash */
                hash?: (Uint8Array|null);

                /** NewApiKey created */
                created?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a NewApiKey. */
            type $Shape = quorate.member.NewApiKey.$Properties;
        }

        /**
         * Properties of an OwnPassword.
         * @deprecated Use quorate.member.OwnPassword.$Properties instead.
         */
        interface IOwnPassword extends quorate.member.OwnPassword.$Properties {
        }

        /** Represents an OwnPassword. */
        class OwnPassword {

            /**
             * Constructs a new OwnPassword.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.OwnPassword.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** OwnPassword name. */
            name: string;

            /** OwnPassword hash. */
            hash: Uint8Array;

            /** OwnPassword revision. */
            revision: (number|Long);

            /**
             * Encodes the specified OwnPassword message. Does not implicitly {@link quorate.member.OwnPassword.verify|verify} messages.
             * @param message OwnPassword message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.OwnPassword.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an OwnPassword message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.OwnPassword & quorate.member.OwnPassword.$Shape} OwnPassword
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.OwnPassword & quorate.member.OwnPassword.$Shape;
        }

        namespace OwnPassword {

            /** Properties of an OwnPassword. */
            interface $Properties {

                /** OwnPassword name */
                name?: (string|null);

                /** OwnPassword hash */
                hash?: (Uint8Array|null);

                /** OwnPassword revision */
                revision?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an OwnPassword. */
            type $Shape = quorate.member.OwnPassword.$Properties;
        }

        /**
         * Properties of an AuthTokenUse.
         * @deprecated Use quorate.member.AuthTokenUse.$Properties instead.
         */
        interface IAuthTokenUse extends quorate.member.AuthTokenUse.$Properties {
        }

        /** Represents an AuthTokenUse. */
        class AuthTokenUse {

            /**
             * Constructs a new AuthTokenUse.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.AuthTokenUse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** AuthTokenUse index. */
            index: (number|Long);

            /** AuthTokenUse now. */
            now: (number|Long);

            /** AuthTokenUse expires. */
            expires: (number|Long);

            /**
             * Encodes the specified AuthTokenUse message. Does not implicitly {@link quorate.member.AuthTokenUse.verify|verify} messages.
             * @param message AuthTokenUse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.AuthTokenUse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AuthTokenUse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.AuthTokenUse & quorate.member.AuthTokenUse.$Shape} AuthTokenUse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.AuthTokenUse & quorate.member.AuthTokenUse.$Shape;
        }

        namespace AuthTokenUse {

            /** Properties of an AuthTokenUse. */
            interface $Properties {

                /** AuthTokenUse index */
                index?: (number|Long|null);

                /** AuthTokenUse now */
                now?: (number|Long|null);

                /** AuthTokenUse expires */
                expires?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an AuthTokenUse. */
            type $Shape = quorate.member.AuthTokenUse.$Properties;
        }

        /**
         * Properties of a CallBatch.
         * @deprecated Use quorate.member.CallBatch.$Properties instead.
         */
        interface ICallBatch extends quorate.member.CallBatch.$Properties {
        }

        /** Represents a CallBatch. */
        class CallBatch {

            /**
             * Constructs a new CallBatch.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.CallBatch.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CallBatch calls. */
            calls: quorate.member.Call.$Properties[];

            /** CallBatch acceptBytes. */
            acceptBytes: number;

            /** CallBatch counts. */
            counts: quorate.member.EdgeCount.$Properties[];

            /** CallBatch limited. */
            limited: number;

            /**
             * Encodes the specified CallBatch message. Does not implicitly {@link quorate.member.CallBatch.verify|verify} messages.
             * @param message CallBatch message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.CallBatch.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CallBatch message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.CallBatch & quorate.member.CallBatch.$Shape} CallBatch
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.CallBatch & quorate.member.CallBatch.$Shape;
        }

        namespace CallBatch {

            /** Properties of a CallBatch. */
            interface $Properties {

                /** CallBatch calls */
                calls?: (quorate.member.Call.$Properties[]|null);

                /** CallBatch acceptBytes */
                acceptBytes?: (number|null);

                /** CallBatch counts */
                counts?: (quorate.member.EdgeCount.$Properties[]|null);

                /** CallBatch limited */
                limited?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CallBatch. */
            type $Shape = quorate.member.CallBatch.$Properties;
        }

        /**
         * Properties of an EdgeCount.
         * @deprecated Use quorate.member.EdgeCount.$Properties instead.
         */
        interface IEdgeCount extends quorate.member.EdgeCount.$Properties {
        }

        /** Represents an EdgeCount. */
        class EdgeCount {

            /**
             * Constructs a new EdgeCount.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.EdgeCount.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** EdgeCount path. */
            path: string;

            /** EdgeCount status. */
            status: number;

            /** EdgeCount count. */
            count: number;

            /**
             * Encodes the specified EdgeCount message. Does not implicitly {@link quorate.member.EdgeCount.verify|verify} messages.
             * @param message EdgeCount message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.EdgeCount.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an EdgeCount message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.EdgeCount & quorate.member.EdgeCount.$Shape} EdgeCount
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.EdgeCount & quorate.member.EdgeCount.$Shape;
        }

        namespace EdgeCount {

            /** Properties of an EdgeCount. */
            interface $Properties {

                /** EdgeCount path */
                path?: (string|null);

                /** EdgeCount status */
                status?: (number|null);

                /** EdgeCount count */
                count?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an EdgeCount. */
            type $Shape = quorate.member.EdgeCount.$Properties;
        }

        /**
         * Properties of a CallResponse.
         * @deprecated Use quorate.member.CallResponse.$Properties instead.
         */
        interface ICallResponse extends quorate.member.CallResponse.$Properties {
        }

        /** Represents a CallResponse. */
        class CallResponse {

            /**
             * Constructs a new CallResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.CallResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CallResponse code. */
            code: number;

            /** CallResponse message. */
            message: string;

            /** CallResponse body. */
            body: Uint8Array;

            /** CallResponse next. */
            next: Uint8Array;

            /** CallResponse unknown. */
            unknown: boolean;

            /** CallResponse recorded. */
            recorded: boolean;

            /** CallResponse deferred. */
            deferred: boolean;

            /** CallResponse size. */
            size: number;

            /** CallResponse working. */
            working: boolean;

            /** CallResponse reason. */
            reason: string;

            /** CallResponse commitMs. */
            commitMs: number;

            /** CallResponse readIndexMs. */
            readIndexMs: number;

            /** CallResponse applyMs. */
            applyMs: number;

            /** CallResponse minRevisionMs. */
            minRevisionMs: number;

            /** CallResponse user. */
            user: string;

            /** CallResponse successor. */
            successor: number;

            /** CallResponse stale. */
            stale: boolean;

            /** CallResponse retryAfterMs. */
            retryAfterMs: number;

            /**
             * Encodes the specified CallResponse message. Does not implicitly {@link quorate.member.CallResponse.verify|verify} messages.
             * @param message CallResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.CallResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CallResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.CallResponse & quorate.member.CallResponse.$Shape} CallResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.CallResponse & quorate.member.CallResponse.$Shape;
        }

        namespace CallResponse {

            /** Properties of a CallResponse. */
            interface $Properties {

                /** CallResponse code */
                code?: (number|null);

                /** CallResponse message */
                message?: (string|null);

                /** CallResponse body */
                body?: (Uint8Array|null);

                /** CallResponse next */
                next?: (Uint8Array|null);

                /** CallResponse unknown */
                unknown?: (boolean|null);

                /** CallResponse recorded */
                recorded?: (boolean|null);

                /** CallResponse deferred */
                deferred?: (boolean|null);

                /** CallResponse size */
                size?: (number|null);

                /** CallResponse working */
                working?: (boolean|null);

                /** CallResponse reason */
                reason?: (string|null);

                /** CallResponse commitMs */
                commitMs?: (number|null);

                /** CallResponse readIndexMs */
                readIndexMs?: (number|null);

                /** CallResponse applyMs */
                applyMs?: (number|null);

                /** CallResponse minRevisionMs */
                minRevisionMs?: (number|null);

                /** CallResponse user */
                user?: (string|null);

                /** CallResponse successor */
                successor?: (number|null);

                /** CallResponse stale */
                stale?: (boolean|null);

                /** CallResponse retryAfterMs */
                retryAfterMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CallResponse. */
            type $Shape = quorate.member.CallResponse.$Properties;
        }

        /**
         * Properties of a Continuation.
         * @deprecated Use quorate.member.Continuation.$Properties instead.
         */
        interface IContinuation extends quorate.member.Continuation.$Properties {
        }

        /** Represents a Continuation. */
        class Continuation {

            /**
             * Constructs a new Continuation.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.Continuation.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Continuation ticket. */
            ticket: (number|Long);

            /** Continuation request. */
            request: Uint8Array;

            /** Continuation cursor. */
            cursor: Uint8Array;

            /** Continuation cluster. */
            cluster: (number|Long);

            /**
             * Encodes the specified Continuation message. Does not implicitly {@link quorate.member.Continuation.verify|verify} messages.
             * @param message Continuation message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.Continuation.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Continuation message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.Continuation & quorate.member.Continuation.$Shape} Continuation
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.Continuation & quorate.member.Continuation.$Shape;
        }

        namespace Continuation {

            /** Properties of a Continuation. */
            interface $Properties {

                /** Continuation ticket */
                ticket?: (number|Long|null);

                /** Continuation request */
                request?: (Uint8Array|null);

                /** Continuation cursor */
                cursor?: (Uint8Array|null);

                /** Continuation cluster */
                cluster?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Continuation. */
            type $Shape = quorate.member.Continuation.$Properties;
        }

        /**
         * Properties of a ResponseBatch.
         * @deprecated Use quorate.member.ResponseBatch.$Properties instead.
         */
        interface IResponseBatch extends quorate.member.ResponseBatch.$Properties {
        }

        /** Represents a ResponseBatch. */
        class ResponseBatch {

            /**
             * Constructs a new ResponseBatch.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.ResponseBatch.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ResponseBatch responses. */
            responses: quorate.member.CallResponse.$Properties[];

            /** ResponseBatch leader. */
            leader: string;

            /** ResponseBatch boot. */
            boot: (number|Long);

            /** ResponseBatch membersVersion. */
            membersVersion: (number|Long);

            /** ResponseBatch now. */
            now: (number|Long);

            /**
             * Encodes the specified ResponseBatch message. Does not implicitly {@link quorate.member.ResponseBatch.verify|verify} messages.
             * @param message ResponseBatch message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.ResponseBatch.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ResponseBatch message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.ResponseBatch & quorate.member.ResponseBatch.$Shape} ResponseBatch
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.ResponseBatch & quorate.member.ResponseBatch.$Shape;
        }

        namespace ResponseBatch {

            /** Properties of a ResponseBatch. */
            interface $Properties {

                /** ResponseBatch responses */
                responses?: (quorate.member.CallResponse.$Properties[]|null);

                /** ResponseBatch leader */
                leader?: (string|null);

                /** ResponseBatch boot */
                boot?: (number|Long|null);

                /** ResponseBatch membersVersion */
                membersVersion?: (number|Long|null);

                /** ResponseBatch now */
                now?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ResponseBatch. */
            type $Shape = quorate.member.ResponseBatch.$Properties;
        }

        /**
         * Properties of an Identity.
         * @deprecated Use quorate.member.Identity.$Properties instead.
         */
        interface IIdentity extends quorate.member.Identity.$Properties {
        }

        /** Represents an Identity. */
        class Identity {

            /**
             * Constructs a new Identity.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.Identity.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Identity version. */
            version: number;

            /** Identity clusterName. */
            clusterName: string;

            /** Identity cluster. */
            cluster: (number|Long);

            /** Identity id. */
            id: (number|Long);

            /** Identity name. */
            name: string;

            /** Identity creator. */
            creator: boolean;

            /** Identity restored. */
            restored: boolean;

            /** Identity incarnation. */
            incarnation: (number|Long);

            /** Identity generation. */
            generation: (number|Long);

            /** Identity origin. */
            origin: (number|Long);

            /** Identity formerClusters. */
            formerClusters: quorate.member.FormerCluster.$Properties[];

            /** Identity sum. */
            sum: Uint8Array;

            /** Identity restoredLeases. */
            restoredLeases: Uint8Array;

            /** Identity format. */
            format: number;

            /**
             * Encodes the specified Identity message. Does not implicitly {@link quorate.member.Identity.verify|verify} messages.
             * @param message Identity message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.Identity.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Identity message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.Identity & quorate.member.Identity.$Shape} Identity
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.Identity & quorate.member.Identity.$Shape;
        }

        namespace Identity {

            /** Properties of an Identity. */
            interface $Properties {

                /** Identity version */
                version?: (number|null);

                /** Identity clusterName */
                clusterName?: (string|null);

                /** Identity cluster */
                cluster?: (number|Long|null);

                /** Identity id */
                id?: (number|Long|null);

                /** Identity name */
                name?: (string|null);

                /** Identity creator */
                creator?: (boolean|null);

                /** Identity restored */
                restored?: (boolean|null);

                /** Identity incarnation */
                incarnation?: (number|Long|null);

                /** Identity generation */
                generation?: (number|Long|null);

                /** Identity origin */
                origin?: (number|Long|null);

                /** Identity formerClusters */
                formerClusters?: (quorate.member.FormerCluster.$Properties[]|null);

                /** Identity sum */
                sum?: (Uint8Array|null);

                /** Identity restoredLeases */
                restoredLeases?: (Uint8Array|null);

                /** Identity format */
                format?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an Identity. */
            type $Shape = quorate.member.Identity.$Properties;
        }

        /**
         * Properties of a FormerCluster.
         * @deprecated Use quorate.member.FormerCluster.$Properties instead.
         */
        interface IFormerCluster extends quorate.member.FormerCluster.$Properties {
        }

        /** Represents a FormerCluster. */
        class FormerCluster {

            /**
             * Constructs a new FormerCluster.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.FormerCluster.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FormerCluster cluster. */
            cluster: (number|Long);

            /** FormerCluster unnotified. */
            unnotified: quorate.member.Member.$Properties[];

            /**
             * Encodes the specified FormerCluster message. Does not implicitly {@link quorate.member.FormerCluster.verify|verify} messages.
             * @param message FormerCluster message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.FormerCluster.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FormerCluster message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.FormerCluster & quorate.member.FormerCluster.$Shape} FormerCluster
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.FormerCluster & quorate.member.FormerCluster.$Shape;
        }

        namespace FormerCluster {

            /** Properties of a FormerCluster. */
            interface $Properties {

                /** FormerCluster cluster */
                cluster?: (number|Long|null);

                /** FormerCluster unnotified */
                unnotified?: (quorate.member.Member.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FormerCluster. */
            type $Shape = quorate.member.FormerCluster.$Properties;
        }

        /**
         * Properties of a HardState.
         * @deprecated Use quorate.member.HardState.$Properties instead.
         */
        interface IHardState extends quorate.member.HardState.$Properties {
        }

        /** Represents a HardState. */
        class HardState {

            /**
             * Constructs a new HardState.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.HardState.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** HardState term. */
            term: (number|Long);

            /** HardState vote. */
            vote: (number|Long);

            /** HardState lastLeader. */
            lastLeader: (number|Long);

            /** HardState commit. */
            commit: (number|Long);

            /**
             * Encodes the specified HardState message. Does not implicitly {@link quorate.member.HardState.verify|verify} messages.
             * @param message HardState message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.HardState.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a HardState message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.HardState & quorate.member.HardState.$Shape} HardState
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.HardState & quorate.member.HardState.$Shape;
        }

        namespace HardState {

            /** Properties of a HardState. */
            interface $Properties {

                /** HardState term */
                term?: (number|Long|null);

                /** HardState vote */
                vote?: (number|Long|null);

                /** HardState lastLeader */
                lastLeader?: (number|Long|null);

                /** HardState commit */
                commit?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a HardState. */
            type $Shape = quorate.member.HardState.$Properties;
        }

        /**
         * Properties of an InitialMember.
         * @deprecated Use quorate.member.InitialMember.$Properties instead.
         */
        interface IInitialMember extends quorate.member.InitialMember.$Properties {
        }

        /** Represents an InitialMember. */
        class InitialMember {

            /**
             * Constructs a new InitialMember.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.InitialMember.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** InitialMember name. */
            name: string;

            /** InitialMember object. */
            object: string;

            /** InitialMember region. */
            region: string;

            /** InitialMember clientUrl. */
            clientUrl: string;

            /**
             * Encodes the specified InitialMember message. Does not implicitly {@link quorate.member.InitialMember.verify|verify} messages.
             * @param message InitialMember message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.InitialMember.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an InitialMember message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.InitialMember & quorate.member.InitialMember.$Shape} InitialMember
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.InitialMember & quorate.member.InitialMember.$Shape;
        }

        namespace InitialMember {

            /** Properties of an InitialMember. */
            interface $Properties {

                /** InitialMember name */
                name?: (string|null);

                /** InitialMember object */
                object?: (string|null);

                /** InitialMember region */
                region?: (string|null);

                /** InitialMember clientUrl */
                clientUrl?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an InitialMember. */
            type $Shape = quorate.member.InitialMember.$Properties;
        }

        /**
         * Properties of a CreateRequest.
         * @deprecated Use quorate.member.CreateRequest.$Properties instead.
         */
        interface ICreateRequest extends quorate.member.CreateRequest.$Properties {
        }

        /** Represents a CreateRequest. */
        class CreateRequest {

            /**
             * Constructs a new CreateRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.CreateRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CreateRequest cluster. */
            cluster: string;

            /** CreateRequest initialMembers. */
            initialMembers: quorate.member.InitialMember.$Properties[];

            /** CreateRequest restored. */
            restored?: (quorate.member.Restored.$Properties|null);

            /** CreateRequest id. */
            id: (number|Long);

            /** CreateRequest generation. */
            generation: (number|Long);

            /** CreateRequest pinnedTo. */
            pinnedTo: string;

            /** CreateRequest maxFormat. */
            maxFormat: number;

            /**
             * Encodes the specified CreateRequest message. Does not implicitly {@link quorate.member.CreateRequest.verify|verify} messages.
             * @param message CreateRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.CreateRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CreateRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.CreateRequest & quorate.member.CreateRequest.$Shape} CreateRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.CreateRequest & quorate.member.CreateRequest.$Shape;
        }

        namespace CreateRequest {

            /** Properties of a CreateRequest. */
            interface $Properties {

                /** CreateRequest cluster */
                cluster?: (string|null);

                /** CreateRequest initialMembers */
                initialMembers?: (quorate.member.InitialMember.$Properties[]|null);

                /** CreateRequest restored */
                restored?: (quorate.member.Restored.$Properties|null);

                /** CreateRequest id */
                id?: (number|Long|null);

                /** CreateRequest generation */
                generation?: (number|Long|null);

                /** CreateRequest pinnedTo */
                pinnedTo?: (string|null);

                /** CreateRequest maxFormat */
                maxFormat?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CreateRequest. */
            type $Shape = quorate.member.CreateRequest.$Properties;
        }

        /**
         * Properties of an Entry.
         * @deprecated Use quorate.member.Entry.$Properties instead.
         */
        interface IEntry extends quorate.member.Entry.$Properties {
        }

        /** Represents an Entry. */
        class Entry {

            /**
             * Constructs a new Entry.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.Entry.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Entry term. */
            term: (number|Long);

            /** Entry index. */
            index: (number|Long);

            /** Entry type. */
            type: number;

            /** Entry data. */
            data: Uint8Array;

            /**
             * Encodes the specified Entry message. Does not implicitly {@link quorate.member.Entry.verify|verify} messages.
             * @param message Entry message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.Entry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Entry message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.Entry & quorate.member.Entry.$Shape} Entry
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.Entry & quorate.member.Entry.$Shape;
        }

        namespace Entry {

            /** Properties of an Entry. */
            interface $Properties {

                /** Entry term */
                term?: (number|Long|null);

                /** Entry index */
                index?: (number|Long|null);

                /** Entry type */
                type?: (number|null);

                /** Entry data */
                data?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an Entry. */
            type $Shape = quorate.member.Entry.$Properties;
        }

        /**
         * Properties of a LogRow.
         * @deprecated Use quorate.member.LogRow.$Properties instead.
         */
        interface ILogRow extends quorate.member.LogRow.$Properties {
        }

        /** Represents a LogRow. */
        class LogRow {

            /**
             * Constructs a new LogRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.LogRow.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LogRow version. */
            version: number;

            /** LogRow entries. */
            entries: quorate.member.Entry.$Properties[];

            /** LogRow commit. */
            commit: (number|Long);

            /**
             * Encodes the specified LogRow message. Does not implicitly {@link quorate.member.LogRow.verify|verify} messages.
             * @param message LogRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.LogRow.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LogRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.LogRow & quorate.member.LogRow.$Shape} LogRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.LogRow & quorate.member.LogRow.$Shape;
        }

        namespace LogRow {

            /** Properties of a LogRow. */
            interface $Properties {

                /** LogRow version */
                version?: (number|null);

                /** LogRow entries */
                entries?: (quorate.member.Entry.$Properties[]|null);

                /** LogRow commit */
                commit?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LogRow. */
            type $Shape = quorate.member.LogRow.$Properties;
        }

        /**
         * Properties of a ConfState.
         * @deprecated Use quorate.member.ConfState.$Properties instead.
         */
        interface IConfState extends quorate.member.ConfState.$Properties {
        }

        /** Represents a ConfState. */
        class ConfState {

            /**
             * Constructs a new ConfState.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.ConfState.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ConfState voters. */
            voters: (number|Long)[];

            /** ConfState learners. */
            learners: (number|Long)[];

            /**
             * Encodes the specified ConfState message. Does not implicitly {@link quorate.member.ConfState.verify|verify} messages.
             * @param message ConfState message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.ConfState.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ConfState message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.ConfState & quorate.member.ConfState.$Shape} ConfState
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.ConfState & quorate.member.ConfState.$Shape;
        }

        namespace ConfState {

            /** Properties of a ConfState. */
            interface $Properties {

                /** ConfState voters */
                voters?: ((number|Long)[]|null);

                /** ConfState learners */
                learners?: ((number|Long)[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ConfState. */
            type $Shape = quorate.member.ConfState.$Properties;
        }

        /**
         * Properties of a SnapshotMeta.
         * @deprecated Use quorate.member.SnapshotMeta.$Properties instead.
         */
        interface ISnapshotMeta extends quorate.member.SnapshotMeta.$Properties {
        }

        /** Represents a SnapshotMeta. */
        class SnapshotMeta {

            /**
             * Constructs a new SnapshotMeta.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.SnapshotMeta.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SnapshotMeta index. */
            index: (number|Long);

            /** SnapshotMeta term. */
            term: (number|Long);

            /** SnapshotMeta conf. */
            conf?: (quorate.member.ConfState.$Properties|null);

            /**
             * Encodes the specified SnapshotMeta message. Does not implicitly {@link quorate.member.SnapshotMeta.verify|verify} messages.
             * @param message SnapshotMeta message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.SnapshotMeta.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotMeta message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.SnapshotMeta & quorate.member.SnapshotMeta.$Shape} SnapshotMeta
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.SnapshotMeta & quorate.member.SnapshotMeta.$Shape;
        }

        namespace SnapshotMeta {

            /** Properties of a SnapshotMeta. */
            interface $Properties {

                /** SnapshotMeta index */
                index?: (number|Long|null);

                /** SnapshotMeta term */
                term?: (number|Long|null);

                /** SnapshotMeta conf */
                conf?: (quorate.member.ConfState.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SnapshotMeta. */
            type $Shape = quorate.member.SnapshotMeta.$Properties;
        }

        /**
         * Properties of a RaftMessage.
         * @deprecated Use quorate.member.RaftMessage.$Properties instead.
         */
        interface IRaftMessage extends quorate.member.RaftMessage.$Properties {
        }

        /** Represents a RaftMessage. */
        class RaftMessage {

            /**
             * Constructs a new RaftMessage.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.RaftMessage.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RaftMessage type. */
            type: number;

            /** RaftMessage to. */
            to: (number|Long);

            /** RaftMessage from. */
            from: (number|Long);

            /** RaftMessage term. */
            term: (number|Long);

            /** RaftMessage logTerm. */
            logTerm: (number|Long);

            /** RaftMessage index. */
            index: (number|Long);

            /** RaftMessage entries. */
            entries: quorate.member.Entry.$Properties[];

            /** RaftMessage commit. */
            commit: (number|Long);

            /** RaftMessage snapshot. */
            snapshot?: (quorate.member.SnapshotMeta.$Properties|null);

            /** RaftMessage reject. */
            reject: boolean;

            /** RaftMessage rejectHint. */
            rejectHint: (number|Long);

            /** RaftMessage context. */
            context: Uint8Array;

            /** RaftMessage committable. */
            committable: (number|Long);

            /** RaftMessage incarnation. */
            incarnation: (number|Long);

            /**
             * Encodes the specified RaftMessage message. Does not implicitly {@link quorate.member.RaftMessage.verify|verify} messages.
             * @param message RaftMessage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.RaftMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RaftMessage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.RaftMessage & quorate.member.RaftMessage.$Shape} RaftMessage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.RaftMessage & quorate.member.RaftMessage.$Shape;
        }

        namespace RaftMessage {

            /** Properties of a RaftMessage. */
            interface $Properties {

                /** RaftMessage type */
                type?: (number|null);

                /** RaftMessage to */
                to?: (number|Long|null);

                /** RaftMessage from */
                from?: (number|Long|null);

                /** RaftMessage term */
                term?: (number|Long|null);

                /** RaftMessage logTerm */
                logTerm?: (number|Long|null);

                /** RaftMessage index */
                index?: (number|Long|null);

                /** RaftMessage entries */
                entries?: (quorate.member.Entry.$Properties[]|null);

                /** RaftMessage commit */
                commit?: (number|Long|null);

                /** RaftMessage snapshot */
                snapshot?: (quorate.member.SnapshotMeta.$Properties|null);

                /** RaftMessage reject */
                reject?: (boolean|null);

                /** RaftMessage rejectHint */
                rejectHint?: (number|Long|null);

                /** RaftMessage context */
                context?: (Uint8Array|null);

                /** RaftMessage committable */
                committable?: (number|Long|null);

                /** RaftMessage incarnation */
                incarnation?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RaftMessage. */
            type $Shape = quorate.member.RaftMessage.$Properties;
        }

        /**
         * Properties of a PeerBatch.
         * @deprecated Use quorate.member.PeerBatch.$Properties instead.
         */
        interface IPeerBatch extends quorate.member.PeerBatch.$Properties {
        }

        /** Represents a PeerBatch. */
        class PeerBatch {

            /**
             * Constructs a new PeerBatch.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.PeerBatch.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** PeerBatch version. */
            version: number;

            /** PeerBatch cluster. */
            cluster: (number|Long);

            /** PeerBatch from. */
            from: (number|Long);

            /** PeerBatch to. */
            to: (number|Long);

            /** PeerBatch boot. */
            boot: (number|Long);

            /** PeerBatch messages. */
            messages: quorate.member.RaftMessage.$Properties[];

            /** PeerBatch introduce. */
            introduce?: (quorate.member.Introduce.$Properties|null);

            /** PeerBatch snapshot. */
            snapshot?: (quorate.member.SnapshotStep.$Properties|null);

            /** PeerBatch uninitialized. */
            uninitialized?: (quorate.member.CheckUninitialized.$Properties|null);

            /** PeerBatch sleep. */
            sleep?: (quorate.member.Sleep.$Properties|null);

            /** PeerBatch hash. */
            hash?: (quorate.member.HashRequest.$Properties|null);

            /** PeerBatch wipe. */
            wipe?: (quorate.member.Wipe.$Properties|null);

            /** PeerBatch logEnd. */
            logEnd?: (quorate.member.LogEndRequest.$Properties|null);

            /** PeerBatch wantsSnapshot. */
            wantsSnapshot: boolean;

            /** PeerBatch noState. */
            noState: boolean;

            /** PeerBatch lease. */
            lease?: (quorate.member.LeaseMessage.$Properties|null);

            /** PeerBatch colo. */
            colo: string;

            /** PeerBatch removal. */
            removal?: (quorate.member.Removal.$Properties|null);

            /** PeerBatch maxFormat. */
            maxFormat: number;

            /** PeerBatch warmMs. */
            warmMs: number;

            /** PeerBatch hasReaders. */
            hasReaders: boolean;

            /** PeerBatch request. */
            request?: ("introduce"|"snapshot"|"uninitialized"|"sleep"|"hash"|"wipe"|"logEnd");

            /**
             * Encodes the specified PeerBatch message. Does not implicitly {@link quorate.member.PeerBatch.verify|verify} messages.
             * @param message PeerBatch message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.PeerBatch.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PeerBatch message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.PeerBatch & quorate.member.PeerBatch.$Shape} PeerBatch
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.PeerBatch & quorate.member.PeerBatch.$Shape;
        }

        namespace PeerBatch {

            /** Properties of a PeerBatch. */
            interface $Properties {

                /** PeerBatch version */
                version?: (number|null);

                /** PeerBatch cluster */
                cluster?: (number|Long|null);

                /** PeerBatch from */
                from?: (number|Long|null);

                /** PeerBatch to */
                to?: (number|Long|null);

                /** PeerBatch boot */
                boot?: (number|Long|null);

                /** PeerBatch messages */
                messages?: (quorate.member.RaftMessage.$Properties[]|null);

                /** PeerBatch introduce */
                introduce?: (quorate.member.Introduce.$Properties|null);

                /** PeerBatch snapshot */
                snapshot?: (quorate.member.SnapshotStep.$Properties|null);

                /** PeerBatch uninitialized */
                uninitialized?: (quorate.member.CheckUninitialized.$Properties|null);

                /** PeerBatch sleep */
                sleep?: (quorate.member.Sleep.$Properties|null);

                /** PeerBatch hash */
                hash?: (quorate.member.HashRequest.$Properties|null);

                /** PeerBatch wipe */
                wipe?: (quorate.member.Wipe.$Properties|null);

                /** PeerBatch logEnd */
                logEnd?: (quorate.member.LogEndRequest.$Properties|null);

                /** PeerBatch wantsSnapshot */
                wantsSnapshot?: (boolean|null);

                /** PeerBatch noState */
                noState?: (boolean|null);

                /** PeerBatch lease */
                lease?: (quorate.member.LeaseMessage.$Properties|null);

                /** PeerBatch colo */
                colo?: (string|null);

                /** PeerBatch removal */
                removal?: (quorate.member.Removal.$Properties|null);

                /** PeerBatch maxFormat */
                maxFormat?: (number|null);

                /** PeerBatch warmMs */
                warmMs?: (number|null);

                /** PeerBatch hasReaders */
                hasReaders?: (boolean|null);

                /** PeerBatch request */
                request?: ("introduce"|"snapshot"|"uninitialized"|"sleep"|"hash"|"wipe"|"logEnd");

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Narrowed shape of a PeerBatch. */
            type $Shape = {
              version?: number|null;
              cluster?: number|Long|null;
              from?: number|Long|null;
              to?: number|Long|null;
              boot?: number|Long|null;
              messages?: quorate.member.RaftMessage.$Shape[]|null;
              introduce?: quorate.member.Introduce.$Shape|null;
              snapshot?: quorate.member.SnapshotStep.$Shape|null;
              uninitialized?: quorate.member.CheckUninitialized.$Shape|null;
              sleep?: quorate.member.Sleep.$Shape|null;
              hash?: quorate.member.HashRequest.$Shape|null;
              wipe?: quorate.member.Wipe.$Shape|null;
              logEnd?: quorate.member.LogEndRequest.$Shape|null;
              wantsSnapshot?: boolean|null;
              noState?: boolean|null;
              lease?: quorate.member.LeaseMessage.$Shape|null;
              colo?: string|null;
              removal?: quorate.member.Removal.$Shape|null;
              maxFormat?: number|null;
              warmMs?: number|null;
              hasReaders?: boolean|null;
              $unknowns?: Uint8Array[];
            } & (
              ({ request?: undefined; introduce?: null; snapshot?: null; uninitialized?: null; sleep?: null; hash?: null; wipe?: null; logEnd?: null }|{ request?: "introduce"; introduce: quorate.member.Introduce.$Shape; snapshot?: null; uninitialized?: null; sleep?: null; hash?: null; wipe?: null; logEnd?: null }|{ request?: "snapshot"; introduce?: null; snapshot: quorate.member.SnapshotStep.$Shape; uninitialized?: null; sleep?: null; hash?: null; wipe?: null; logEnd?: null }|{ request?: "uninitialized"; introduce?: null; snapshot?: null; uninitialized: quorate.member.CheckUninitialized.$Shape; sleep?: null; hash?: null; wipe?: null; logEnd?: null }|{ request?: "sleep"; introduce?: null; snapshot?: null; uninitialized?: null; sleep: quorate.member.Sleep.$Shape; hash?: null; wipe?: null; logEnd?: null }|{ request?: "hash"; introduce?: null; snapshot?: null; uninitialized?: null; sleep?: null; hash: quorate.member.HashRequest.$Shape; wipe?: null; logEnd?: null }|{ request?: "wipe"; introduce?: null; snapshot?: null; uninitialized?: null; sleep?: null; hash?: null; wipe: quorate.member.Wipe.$Shape; logEnd?: null }|{ request?: "logEnd"; introduce?: null; snapshot?: null; uninitialized?: null; sleep?: null; hash?: null; wipe?: null; logEnd: quorate.member.LogEndRequest.$Shape })
            );
        }

        /**
         * Properties of a LogEndRequest.
         * @deprecated Use quorate.member.LogEndRequest.$Properties instead.
         */
        interface ILogEndRequest extends quorate.member.LogEndRequest.$Properties {
        }

        /** Represents a LogEndRequest. */
        class LogEndRequest {

            /**
             * Constructs a new LogEndRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.LogEndRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LogEndRequest applied. */
            applied: (number|Long);

            /**
             * Encodes the specified LogEndRequest message. Does not implicitly {@link quorate.member.LogEndRequest.verify|verify} messages.
             * @param message LogEndRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.LogEndRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LogEndRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.LogEndRequest & quorate.member.LogEndRequest.$Shape} LogEndRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.LogEndRequest & quorate.member.LogEndRequest.$Shape;
        }

        namespace LogEndRequest {

            /** Properties of a LogEndRequest. */
            interface $Properties {

                /** LogEndRequest applied */
                applied?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LogEndRequest. */
            type $Shape = quorate.member.LogEndRequest.$Properties;
        }

        /**
         * Properties of a LogEnd.
         * @deprecated Use quorate.member.LogEnd.$Properties instead.
         */
        interface ILogEnd extends quorate.member.LogEnd.$Properties {
        }

        /** Represents a LogEnd. */
        class LogEnd {

            /**
             * Constructs a new LogEnd.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.LogEnd.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LogEnd index. */
            index: (number|Long);

            /**
             * Encodes the specified LogEnd message. Does not implicitly {@link quorate.member.LogEnd.verify|verify} messages.
             * @param message LogEnd message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.LogEnd.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LogEnd message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.LogEnd & quorate.member.LogEnd.$Shape} LogEnd
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.LogEnd & quorate.member.LogEnd.$Shape;
        }

        namespace LogEnd {

            /** Properties of a LogEnd. */
            interface $Properties {

                /** LogEnd index */
                index?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LogEnd. */
            type $Shape = quorate.member.LogEnd.$Properties;
        }

        /**
         * Properties of a Removal.
         * @deprecated Use quorate.member.Removal.$Properties instead.
         */
        interface IRemoval extends quorate.member.Removal.$Properties {
        }

        /** Represents a Removal. */
        class Removal {

            /**
             * Constructs a new Removal.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.Removal.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Removal index. */
            index: (number|Long);

            /** Removal term. */
            term: (number|Long);

            /** Removal addresses. */
            addresses?: (quorate.member.MemberAddresses.$Properties|null);

            /**
             * Encodes the specified Removal message. Does not implicitly {@link quorate.member.Removal.verify|verify} messages.
             * @param message Removal message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.Removal.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Removal message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.Removal & quorate.member.Removal.$Shape} Removal
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.Removal & quorate.member.Removal.$Shape;
        }

        namespace Removal {

            /** Properties of a Removal. */
            interface $Properties {

                /** Removal index */
                index?: (number|Long|null);

                /** Removal term */
                term?: (number|Long|null);

                /** Removal addresses */
                addresses?: (quorate.member.MemberAddresses.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Removal. */
            type $Shape = quorate.member.Removal.$Properties;
        }

        /**
         * Properties of a LeaseMessage.
         * @deprecated Use quorate.member.LeaseMessage.$Properties instead.
         */
        interface ILeaseMessage extends quorate.member.LeaseMessage.$Properties {
        }

        /** Represents a LeaseMessage. */
        class LeaseMessage {

            /**
             * Constructs a new LeaseMessage.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.LeaseMessage.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LeaseMessage requests. */
            requests: quorate.member.LeaseRequest.$Properties[];

            /** LeaseMessage toBoot. */
            toBoot: (number|Long);

            /** LeaseMessage responses. */
            responses: quorate.member.LeaseResponse.$Properties[];

            /** LeaseMessage nextDue. */
            nextDue?: (number|Long|null);

            /** LeaseMessage noLeases. */
            noLeases: boolean;

            /**
             * Encodes the specified LeaseMessage message. Does not implicitly {@link quorate.member.LeaseMessage.verify|verify} messages.
             * @param message LeaseMessage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.LeaseMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LeaseMessage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.LeaseMessage & quorate.member.LeaseMessage.$Shape} LeaseMessage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.LeaseMessage & quorate.member.LeaseMessage.$Shape;
        }

        namespace LeaseMessage {

            /** Properties of a LeaseMessage. */
            interface $Properties {

                /** LeaseMessage requests */
                requests?: (quorate.member.LeaseRequest.$Properties[]|null);

                /** LeaseMessage toBoot */
                toBoot?: (number|Long|null);

                /** LeaseMessage responses */
                responses?: (quorate.member.LeaseResponse.$Properties[]|null);

                /** LeaseMessage nextDue */
                nextDue?: (number|Long|null);

                /** LeaseMessage noLeases */
                noLeases?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LeaseMessage. */
            type $Shape = quorate.member.LeaseMessage.$Properties;
        }

        /**
         * Properties of a LeaseRequest.
         * @deprecated Use quorate.member.LeaseRequest.$Properties instead.
         */
        interface ILeaseRequest extends quorate.member.LeaseRequest.$Properties {
        }

        /** Represents a LeaseRequest. */
        class LeaseRequest {

            /**
             * Constructs a new LeaseRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.LeaseRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LeaseRequest sequence. */
            sequence: (number|Long);

            /** LeaseRequest id. */
            id: (number|Long);

            /** LeaseRequest renew. */
            renew: boolean;

            /**
             * Encodes the specified LeaseRequest message. Does not implicitly {@link quorate.member.LeaseRequest.verify|verify} messages.
             * @param message LeaseRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.LeaseRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LeaseRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.LeaseRequest & quorate.member.LeaseRequest.$Shape} LeaseRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.LeaseRequest & quorate.member.LeaseRequest.$Shape;
        }

        namespace LeaseRequest {

            /** Properties of a LeaseRequest. */
            interface $Properties {

                /** LeaseRequest sequence */
                sequence?: (number|Long|null);

                /** LeaseRequest id */
                id?: (number|Long|null);

                /** LeaseRequest renew */
                renew?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LeaseRequest. */
            type $Shape = quorate.member.LeaseRequest.$Properties;
        }

        /**
         * Properties of a LeaseResponse.
         * @deprecated Use quorate.member.LeaseResponse.$Properties instead.
         */
        interface ILeaseResponse extends quorate.member.LeaseResponse.$Properties {
        }

        /** Represents a LeaseResponse. */
        class LeaseResponse {

            /**
             * Constructs a new LeaseResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.LeaseResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LeaseResponse sequence. */
            sequence: (number|Long);

            /** LeaseResponse ttl. */
            ttl: (number|Long);

            /** LeaseResponse remaining. */
            remaining: (number|Long);

            /** LeaseResponse index. */
            index: (number|Long);

            /** LeaseResponse revision. */
            revision: (number|Long);

            /**
             * Encodes the specified LeaseResponse message. Does not implicitly {@link quorate.member.LeaseResponse.verify|verify} messages.
             * @param message LeaseResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.LeaseResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LeaseResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.LeaseResponse & quorate.member.LeaseResponse.$Shape} LeaseResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.LeaseResponse & quorate.member.LeaseResponse.$Shape;
        }

        namespace LeaseResponse {

            /** Properties of a LeaseResponse. */
            interface $Properties {

                /** LeaseResponse sequence */
                sequence?: (number|Long|null);

                /** LeaseResponse ttl */
                ttl?: (number|Long|null);

                /** LeaseResponse remaining */
                remaining?: (number|Long|null);

                /** LeaseResponse index */
                index?: (number|Long|null);

                /** LeaseResponse revision */
                revision?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LeaseResponse. */
            type $Shape = quorate.member.LeaseResponse.$Properties;
        }

        /**
         * Properties of a LeaseSleepMarker.
         * @deprecated Use quorate.member.LeaseSleepMarker.$Properties instead.
         */
        interface ILeaseSleepMarker extends quorate.member.LeaseSleepMarker.$Properties {
        }

        /** Represents a LeaseSleepMarker. */
        class LeaseSleepMarker {

            /**
             * Constructs a new LeaseSleepMarker.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.LeaseSleepMarker.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LeaseSleepMarker version. */
            version: number;

            /** LeaseSleepMarker term. */
            term: (number|Long);

            /** LeaseSleepMarker start. */
            start: (number|Long);

            /** LeaseSleepMarker behind. */
            behind: (number|Long);

            /** LeaseSleepMarker at. */
            at: (number|Long);

            /**
             * Encodes the specified LeaseSleepMarker message. Does not implicitly {@link quorate.member.LeaseSleepMarker.verify|verify} messages.
             * @param message LeaseSleepMarker message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.LeaseSleepMarker.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LeaseSleepMarker message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.LeaseSleepMarker & quorate.member.LeaseSleepMarker.$Shape} LeaseSleepMarker
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.LeaseSleepMarker & quorate.member.LeaseSleepMarker.$Shape;
        }

        namespace LeaseSleepMarker {

            /** Properties of a LeaseSleepMarker. */
            interface $Properties {

                /** LeaseSleepMarker version */
                version?: (number|null);

                /** LeaseSleepMarker term */
                term?: (number|Long|null);

                /** LeaseSleepMarker start */
                start?: (number|Long|null);

                /** LeaseSleepMarker behind */
                behind?: (number|Long|null);

                /** LeaseSleepMarker at */
                at?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LeaseSleepMarker. */
            type $Shape = quorate.member.LeaseSleepMarker.$Properties;
        }

        /**
         * Properties of an InitialMemberStorages.
         * @deprecated Use quorate.member.InitialMemberStorages.$Properties instead.
         */
        interface IInitialMemberStorages extends quorate.member.InitialMemberStorages.$Properties {
        }

        /** Represents an InitialMemberStorages. */
        class InitialMemberStorages {

            /**
             * Constructs a new InitialMemberStorages.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.InitialMemberStorages.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** InitialMemberStorages version. */
            version: number;

            /** InitialMemberStorages members. */
            members: (number|Long)[];

            /** InitialMemberStorages storages. */
            storages: (number|Long)[];

            /**
             * Encodes the specified InitialMemberStorages message. Does not implicitly {@link quorate.member.InitialMemberStorages.verify|verify} messages.
             * @param message InitialMemberStorages message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.InitialMemberStorages.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an InitialMemberStorages message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.InitialMemberStorages & quorate.member.InitialMemberStorages.$Shape} InitialMemberStorages
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.InitialMemberStorages & quorate.member.InitialMemberStorages.$Shape;
        }

        namespace InitialMemberStorages {

            /** Properties of an InitialMemberStorages. */
            interface $Properties {

                /** InitialMemberStorages version */
                version?: (number|null);

                /** InitialMemberStorages members */
                members?: ((number|Long)[]|null);

                /** InitialMemberStorages storages */
                storages?: ((number|Long)[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an InitialMemberStorages. */
            type $Shape = quorate.member.InitialMemberStorages.$Properties;
        }

        /**
         * Properties of a PastCommits.
         * @deprecated Use quorate.member.PastCommits.$Properties instead.
         */
        interface IPastCommits extends quorate.member.PastCommits.$Properties {
        }

        /** Represents a PastCommits. */
        class PastCommits {

            /**
             * Constructs a new PastCommits.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.PastCommits.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** PastCommits version. */
            version: number;

            /** PastCommits times. */
            times: (number|Long)[];

            /** PastCommits commits. */
            commits: (number|Long)[];

            /**
             * Encodes the specified PastCommits message. Does not implicitly {@link quorate.member.PastCommits.verify|verify} messages.
             * @param message PastCommits message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.PastCommits.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PastCommits message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.PastCommits & quorate.member.PastCommits.$Shape} PastCommits
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.PastCommits & quorate.member.PastCommits.$Shape;
        }

        namespace PastCommits {

            /** Properties of a PastCommits. */
            interface $Properties {

                /** PastCommits version */
                version?: (number|null);

                /** PastCommits times */
                times?: ((number|Long)[]|null);

                /** PastCommits commits */
                commits?: ((number|Long)[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a PastCommits. */
            type $Shape = quorate.member.PastCommits.$Properties;
        }

        /**
         * Properties of a CompactionSamples.
         * @deprecated Use quorate.member.CompactionSamples.$Properties instead.
         */
        interface ICompactionSamples extends quorate.member.CompactionSamples.$Properties {
        }

        /** Represents a CompactionSamples. */
        class CompactionSamples {

            /**
             * Constructs a new CompactionSamples.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.CompactionSamples.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CompactionSamples version. */
            version: number;

            /** CompactionSamples times. */
            times: (number|Long)[];

            /** CompactionSamples revisions. */
            revisions: (number|Long)[];

            /** CompactionSamples revision. */
            revision: (number|Long);

            /** CompactionSamples at. */
            at: (number|Long);

            /** CompactionSamples due. */
            due: (number|Long);

            /**
             * Encodes the specified CompactionSamples message. Does not implicitly {@link quorate.member.CompactionSamples.verify|verify} messages.
             * @param message CompactionSamples message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.CompactionSamples.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CompactionSamples message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.CompactionSamples & quorate.member.CompactionSamples.$Shape} CompactionSamples
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.CompactionSamples & quorate.member.CompactionSamples.$Shape;
        }

        namespace CompactionSamples {

            /** Properties of a CompactionSamples. */
            interface $Properties {

                /** CompactionSamples version */
                version?: (number|null);

                /** CompactionSamples times */
                times?: ((number|Long)[]|null);

                /** CompactionSamples revisions */
                revisions?: ((number|Long)[]|null);

                /** CompactionSamples revision */
                revision?: (number|Long|null);

                /** CompactionSamples at */
                at?: (number|Long|null);

                /** CompactionSamples due */
                due?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CompactionSamples. */
            type $Shape = quorate.member.CompactionSamples.$Properties;
        }

        /**
         * Properties of a CheckUninitialized.
         * @deprecated Use quorate.member.CheckUninitialized.$Properties instead.
         */
        interface ICheckUninitialized extends quorate.member.CheckUninitialized.$Properties {
        }

        /** Represents a CheckUninitialized. */
        class CheckUninitialized {

            /**
             * Constructs a new CheckUninitialized.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.CheckUninitialized.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified CheckUninitialized message. Does not implicitly {@link quorate.member.CheckUninitialized.verify|verify} messages.
             * @param message CheckUninitialized message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.CheckUninitialized.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CheckUninitialized message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.CheckUninitialized & quorate.member.CheckUninitialized.$Shape} CheckUninitialized
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.CheckUninitialized & quorate.member.CheckUninitialized.$Shape;
        }

        namespace CheckUninitialized {

            /** Properties of a CheckUninitialized. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CheckUninitialized. */
            type $Shape = quorate.member.CheckUninitialized.$Properties;
        }

        /**
         * Properties of an Introduce.
         * @deprecated Use quorate.member.Introduce.$Properties instead.
         */
        interface IIntroduce extends quorate.member.Introduce.$Properties {
        }

        /** Represents an Introduce. */
        class Introduce {

            /**
             * Constructs a new Introduce.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.Introduce.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Introduce clusterName. */
            clusterName: string;

            /** Introduce id. */
            id: (number|Long);

            /** Introduce membership. */
            membership?: (quorate.member.Membership.$Properties|null);

            /** Introduce restored. */
            restored: boolean;

            /** Introduce incarnation. */
            incarnation: (number|Long);

            /** Introduce storage. */
            storage?: (number|Long|null);

            /** Introduce generation. */
            generation: (number|Long);

            /** Introduce origin. */
            origin: (number|Long);

            /** Introduce format. */
            format: number;

            /**
             * Encodes the specified Introduce message. Does not implicitly {@link quorate.member.Introduce.verify|verify} messages.
             * @param message Introduce message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.Introduce.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Introduce message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.Introduce & quorate.member.Introduce.$Shape} Introduce
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.Introduce & quorate.member.Introduce.$Shape;
        }

        namespace Introduce {

            /** Properties of an Introduce. */
            interface $Properties {

                /** Introduce clusterName */
                clusterName?: (string|null);

                /** Introduce id */
                id?: (number|Long|null);

                /** Introduce membership */
                membership?: (quorate.member.Membership.$Properties|null);

                /** Introduce restored */
                restored?: (boolean|null);

                /** Introduce incarnation */
                incarnation?: (number|Long|null);

                /** Introduce storage */
                storage?: (number|Long|null);

                /** Introduce generation */
                generation?: (number|Long|null);

                /** Introduce origin */
                origin?: (number|Long|null);

                /** Introduce format */
                format?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an Introduce. */
            type $Shape = quorate.member.Introduce.$Properties;
        }

        /**
         * Properties of a Member.
         * @deprecated Use quorate.member.Member.$Properties instead.
         */
        interface IMember extends quorate.member.Member.$Properties {
        }

        /** Represents a Member. */
        class Member {

            /**
             * Constructs a new Member.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.Member.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Member id. */
            id: (number|Long);

            /** Member name. */
            name: string;

            /** Member object. */
            object: string;

            /** Member region. */
            region: string;

            /** Member peerUrls. */
            peerUrls: string[];

            /** Member clientUrls. */
            clientUrls: string[];

            /** Member learner. */
            learner: boolean;

            /** Member joining. */
            joining: boolean;

            /** Member incarnation. */
            incarnation: (number|Long);

            /** Member label. */
            label: string;

            /** Member replica. */
            replica: boolean;

            /**
             * Encodes the specified Member message. Does not implicitly {@link quorate.member.Member.verify|verify} messages.
             * @param message Member message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.Member.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Member message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.Member & quorate.member.Member.$Shape} Member
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.Member & quorate.member.Member.$Shape;
        }

        namespace Member {

            /** Properties of a Member. */
            interface $Properties {

                /** Member id */
                id?: (number|Long|null);

                /** Member name */
                name?: (string|null);

                /** Member object */
                object?: (string|null);

                /** Member region */
                region?: (string|null);

                /** Member peerUrls */
                peerUrls?: (string[]|null);

                /** Member clientUrls */
                clientUrls?: (string[]|null);

                /** Member learner */
                learner?: (boolean|null);

                /** Member joining */
                joining?: (boolean|null);

                /** Member incarnation */
                incarnation?: (number|Long|null);

                /** Member label */
                label?: (string|null);

                /** Member replica */
                replica?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Member. */
            type $Shape = quorate.member.Member.$Properties;
        }

        /**
         * Properties of a Membership.
         * @deprecated Use quorate.member.Membership.$Properties instead.
         */
        interface IMembership extends quorate.member.Membership.$Properties {
        }

        /** Represents a Membership. */
        class Membership {

            /**
             * Constructs a new Membership.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.Membership.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Membership members. */
            members: quorate.member.Member.$Properties[];

            /** Membership removed. */
            removed: (number|Long)[];

            /** Membership conf. */
            conf?: (quorate.member.ConfState.$Properties|null);

            /** Membership cluster. */
            cluster: (number|Long);

            /** Membership version. */
            version: (number|Long);

            /** Membership generation. */
            generation: (number|Long);

            /** Membership voidUpTo. */
            voidUpTo: (number|Long);

            /**
             * Encodes the specified Membership message. Does not implicitly {@link quorate.member.Membership.verify|verify} messages.
             * @param message Membership message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.Membership.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Membership message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.Membership & quorate.member.Membership.$Shape} Membership
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.Membership & quorate.member.Membership.$Shape;
        }

        namespace Membership {

            /** Properties of a Membership. */
            interface $Properties {

                /** Membership members */
                members?: (quorate.member.Member.$Properties[]|null);

                /** Membership removed */
                removed?: ((number|Long)[]|null);

                /** Membership conf */
                conf?: (quorate.member.ConfState.$Properties|null);

                /** Membership cluster */
                cluster?: (number|Long|null);

                /** Membership version */
                version?: (number|Long|null);

                /** Membership generation */
                generation?: (number|Long|null);

                /** Membership voidUpTo */
                voidUpTo?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Membership. */
            type $Shape = quorate.member.Membership.$Properties;
        }

        /**
         * Properties of a SnapshotStep.
         * @deprecated Use quorate.member.SnapshotStep.$Properties instead.
         */
        interface ISnapshotStep extends quorate.member.SnapshotStep.$Properties {
        }

        /** Represents a SnapshotStep. */
        class SnapshotStep {

            /**
             * Constructs a new SnapshotStep.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.SnapshotStep.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SnapshotStep transfer. */
            transfer: Uint8Array;

            /** SnapshotStep header. */
            header: Uint8Array;

            /** SnapshotStep message. */
            message?: (quorate.member.RaftMessage.$Properties|null);

            /** SnapshotStep membership. */
            membership?: (quorate.member.Membership.$Properties|null);

            /** SnapshotStep cursor. */
            cursor: Uint8Array;

            /** SnapshotStep data. */
            data: Uint8Array;

            /** SnapshotStep flags. */
            flags?: (quorate.member.Flags.$Properties|null);

            /** SnapshotStep clusters. */
            clusters?: (quorate.member.Clusters.$Properties|null);

            /**
             * Encodes the specified SnapshotStep message. Does not implicitly {@link quorate.member.SnapshotStep.verify|verify} messages.
             * @param message SnapshotStep message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.SnapshotStep.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotStep message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.SnapshotStep & quorate.member.SnapshotStep.$Shape} SnapshotStep
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.SnapshotStep & quorate.member.SnapshotStep.$Shape;
        }

        namespace SnapshotStep {

            /** Properties of a SnapshotStep. */
            interface $Properties {

                /** SnapshotStep transfer */
                transfer?: (Uint8Array|null);

                /** SnapshotStep header */
                header?: (Uint8Array|null);

                /** SnapshotStep message */
                message?: (quorate.member.RaftMessage.$Properties|null);

                /** SnapshotStep membership */
                membership?: (quorate.member.Membership.$Properties|null);

                /** SnapshotStep cursor */
                cursor?: (Uint8Array|null);

                /** SnapshotStep data */
                data?: (Uint8Array|null);

                /** SnapshotStep flags */
                flags?: (quorate.member.Flags.$Properties|null);

                /** SnapshotStep clusters */
                clusters?: (quorate.member.Clusters.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SnapshotStep. */
            type $Shape = quorate.member.SnapshotStep.$Properties;
        }

        /**
         * Properties of a Flags.
         * @deprecated Use quorate.member.Flags.$Properties instead.
         */
        interface IFlags extends quorate.member.Flags.$Properties {
        }

        /** Represents a Flags. */
        class Flags {

            /**
             * Constructs a new Flags.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.Flags.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Flags version. */
            version: number;

            /** Flags alarms. */
            alarms: quorate.member.Alarm.$Properties[];

            /** Flags downgrade. */
            downgrade: string;

            /** Flags format. */
            format: number;

            /** Flags lifetimeVersion. */
            lifetimeVersion: (number|Long);

            /** Flags cacheLifetimeMs. */
            cacheLifetimeMs: number;

            /** Flags settleLifetimeMs. */
            settleLifetimeMs: number;

            /** Flags unconfirmed. */
            unconfirmed: quorate.member.Member.$Properties[];

            /** Flags expired. */
            expired: (number|Long)[];

            /**
             * Encodes the specified Flags message. Does not implicitly {@link quorate.member.Flags.verify|verify} messages.
             * @param message Flags message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.Flags.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Flags message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.Flags & quorate.member.Flags.$Shape} Flags
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.Flags & quorate.member.Flags.$Shape;
        }

        namespace Flags {

            /** Properties of a Flags. */
            interface $Properties {

                /** Flags version */
                version?: (number|null);

                /** Flags alarms */
                alarms?: (quorate.member.Alarm.$Properties[]|null);

                /** Flags downgrade */
                downgrade?: (string|null);

                /** Flags format */
                format?: (number|null);

                /** Flags lifetimeVersion */
                lifetimeVersion?: (number|Long|null);

                /** Flags cacheLifetimeMs */
                cacheLifetimeMs?: (number|null);

                /** Flags settleLifetimeMs */
                settleLifetimeMs?: (number|null);

                /** Flags unconfirmed */
                unconfirmed?: (quorate.member.Member.$Properties[]|null);

                /** Flags expired */
                expired?: ((number|Long)[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Flags. */
            type $Shape = quorate.member.Flags.$Properties;
        }

        /**
         * Properties of a FormatStatus.
         * @deprecated Use quorate.member.FormatStatus.$Properties instead.
         */
        interface IFormatStatus extends quorate.member.FormatStatus.$Properties {
        }

        /** Represents a FormatStatus. */
        class FormatStatus {

            /**
             * Constructs a new FormatStatus.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.FormatStatus.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FormatStatus format. */
            format: number;

            /** FormatStatus maxFormat. */
            maxFormat: number;

            /** FormatStatus release. */
            release: string;

            /** FormatStatus addresses. */
            addresses?: (quorate.member.MemberAddresses.$Properties|null);

            /** FormatStatus safeMode. */
            safeMode: boolean;

            /**
             * Encodes the specified FormatStatus message. Does not implicitly {@link quorate.member.FormatStatus.verify|verify} messages.
             * @param message FormatStatus message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.FormatStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FormatStatus message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.FormatStatus & quorate.member.FormatStatus.$Shape} FormatStatus
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.FormatStatus & quorate.member.FormatStatus.$Shape;
        }

        namespace FormatStatus {

            /** Properties of a FormatStatus. */
            interface $Properties {

                /** FormatStatus format */
                format?: (number|null);

                /** FormatStatus maxFormat */
                maxFormat?: (number|null);

                /** FormatStatus release */
                release?: (string|null);

                /** FormatStatus addresses */
                addresses?: (quorate.member.MemberAddresses.$Properties|null);

                /** FormatStatus safeMode */
                safeMode?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FormatStatus. */
            type $Shape = quorate.member.FormatStatus.$Properties;
        }

        /**
         * Properties of a FormatChange.
         * @deprecated Use quorate.member.FormatChange.$Properties instead.
         */
        interface IFormatChange extends quorate.member.FormatChange.$Properties {
        }

        /** Represents a FormatChange. */
        class FormatChange {

            /**
             * Constructs a new FormatChange.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.FormatChange.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FormatChange format. */
            format: number;

            /**
             * Encodes the specified FormatChange message. Does not implicitly {@link quorate.member.FormatChange.verify|verify} messages.
             * @param message FormatChange message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.FormatChange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FormatChange message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.FormatChange & quorate.member.FormatChange.$Shape} FormatChange
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.FormatChange & quorate.member.FormatChange.$Shape;
        }

        namespace FormatChange {

            /** Properties of a FormatChange. */
            interface $Properties {

                /** FormatChange format */
                format?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FormatChange. */
            type $Shape = quorate.member.FormatChange.$Properties;
        }

        /**
         * Properties of an Alarm.
         * @deprecated Use quorate.member.Alarm.$Properties instead.
         */
        interface IAlarm extends quorate.member.Alarm.$Properties {
        }

        /** Represents an Alarm. */
        class Alarm {

            /**
             * Constructs a new Alarm.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.Alarm.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Alarm member. */
            member: (number|Long);

            /** Alarm type. */
            type: number;

            /**
             * Encodes the specified Alarm message. Does not implicitly {@link quorate.member.Alarm.verify|verify} messages.
             * @param message Alarm message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.Alarm.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Alarm message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.Alarm & quorate.member.Alarm.$Shape} Alarm
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.Alarm & quorate.member.Alarm.$Shape;
        }

        namespace Alarm {

            /** Properties of an Alarm. */
            interface $Properties {

                /** Alarm member */
                member?: (number|Long|null);

                /** Alarm type */
                type?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an Alarm. */
            type $Shape = quorate.member.Alarm.$Properties;
        }

        /**
         * Properties of a SnapshotProgress.
         * @deprecated Use quorate.member.SnapshotProgress.$Properties instead.
         */
        interface ISnapshotProgress extends quorate.member.SnapshotProgress.$Properties {
        }

        /** Represents a SnapshotProgress. */
        class SnapshotProgress {

            /**
             * Constructs a new SnapshotProgress.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.SnapshotProgress.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SnapshotProgress empty. */
            empty: boolean;

            /** SnapshotProgress revision. */
            revision: (number|Long);

            /** SnapshotProgress index. */
            index: (number|Long);

            /** SnapshotProgress clearing. */
            clearing: boolean;

            /** SnapshotProgress cursor. */
            cursor: Uint8Array;

            /** SnapshotProgress done. */
            done: boolean;

            /**
             * Encodes the specified SnapshotProgress message. Does not implicitly {@link quorate.member.SnapshotProgress.verify|verify} messages.
             * @param message SnapshotProgress message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.SnapshotProgress.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotProgress message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.SnapshotProgress & quorate.member.SnapshotProgress.$Shape} SnapshotProgress
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.SnapshotProgress & quorate.member.SnapshotProgress.$Shape;
        }

        namespace SnapshotProgress {

            /** Properties of a SnapshotProgress. */
            interface $Properties {

                /** SnapshotProgress empty */
                empty?: (boolean|null);

                /** SnapshotProgress revision */
                revision?: (number|Long|null);

                /** SnapshotProgress index */
                index?: (number|Long|null);

                /** SnapshotProgress clearing */
                clearing?: (boolean|null);

                /** SnapshotProgress cursor */
                cursor?: (Uint8Array|null);

                /** SnapshotProgress done */
                done?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SnapshotProgress. */
            type $Shape = quorate.member.SnapshotProgress.$Properties;
        }

        /**
         * Properties of a Sleep.
         * @deprecated Use quorate.member.Sleep.$Properties instead.
         */
        interface ISleep extends quorate.member.Sleep.$Properties {
        }

        /** Represents a Sleep. */
        class Sleep {

            /**
             * Constructs a new Sleep.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.Sleep.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Sleep term. */
            term: (number|Long);

            /** Sleep index. */
            index: (number|Long);

            /**
             * Encodes the specified Sleep message. Does not implicitly {@link quorate.member.Sleep.verify|verify} messages.
             * @param message Sleep message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.Sleep.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Sleep message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.Sleep & quorate.member.Sleep.$Shape} Sleep
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.Sleep & quorate.member.Sleep.$Shape;
        }

        namespace Sleep {

            /** Properties of a Sleep. */
            interface $Properties {

                /** Sleep term */
                term?: (number|Long|null);

                /** Sleep index */
                index?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Sleep. */
            type $Shape = quorate.member.Sleep.$Properties;
        }

        /**
         * Properties of a PeerResponse.
         * @deprecated Use quorate.member.PeerResponse.$Properties instead.
         */
        interface IPeerResponse extends quorate.member.PeerResponse.$Properties {
        }

        /** Represents a PeerResponse. */
        class PeerResponse {

            /**
             * Constructs a new PeerResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.PeerResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** PeerResponse version. */
            version: number;

            /** PeerResponse boot. */
            boot: (number|Long);

            /** PeerResponse from. */
            from: (number|Long);

            /** PeerResponse messages. */
            messages: quorate.member.RaftMessage.$Properties[];

            /** PeerResponse rejection. */
            rejection: string;

            /** PeerResponse uninitialized. */
            uninitialized: boolean;

            /** PeerResponse snapshot. */
            snapshot?: (quorate.member.SnapshotProgress.$Properties|null);

            /** PeerResponse wantsSnapshot. */
            wantsSnapshot: boolean;

            /** PeerResponse noState. */
            noState: boolean;

            /** PeerResponse asleep. */
            asleep: boolean;

            /** PeerResponse lease. */
            lease?: (quorate.member.LeaseMessage.$Properties|null);

            /** PeerResponse incarnation. */
            incarnation: (number|Long);

            /** PeerResponse removedMember. */
            removedMember?: (quorate.member.RemovedMember.$Properties|null);

            /** PeerResponse removal. */
            removal?: (quorate.member.Removal.$Properties|null);

            /** PeerResponse storage. */
            storage?: (number|Long|null);

            /** PeerResponse colo. */
            colo: string;

            /** PeerResponse hash. */
            hash?: (quorate.member.HashResponse.$Properties|null);

            /** PeerResponse logEnd. */
            logEnd?: (quorate.member.LogEnd.$Properties|null);

            /** PeerResponse maxFormat. */
            maxFormat: number;

            /** PeerResponse warmMs. */
            warmMs: number;

            /** PeerResponse hasReaders. */
            hasReaders: boolean;

            /**
             * Encodes the specified PeerResponse message. Does not implicitly {@link quorate.member.PeerResponse.verify|verify} messages.
             * @param message PeerResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.PeerResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PeerResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.PeerResponse & quorate.member.PeerResponse.$Shape} PeerResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.PeerResponse & quorate.member.PeerResponse.$Shape;
        }

        namespace PeerResponse {

            /** Properties of a PeerResponse. */
            interface $Properties {

                /** PeerResponse version */
                version?: (number|null);

                /** PeerResponse boot */
                boot?: (number|Long|null);

                /** PeerResponse from */
                from?: (number|Long|null);

                /** PeerResponse messages */
                messages?: (quorate.member.RaftMessage.$Properties[]|null);

                /** PeerResponse rejection */
                rejection?: (string|null);

                /** PeerResponse uninitialized */
                uninitialized?: (boolean|null);

                /** PeerResponse snapshot */
                snapshot?: (quorate.member.SnapshotProgress.$Properties|null);

                /** PeerResponse wantsSnapshot */
                wantsSnapshot?: (boolean|null);

                /** PeerResponse noState */
                noState?: (boolean|null);

                /** PeerResponse asleep */
                asleep?: (boolean|null);

                /** PeerResponse lease */
                lease?: (quorate.member.LeaseMessage.$Properties|null);

                /** PeerResponse incarnation */
                incarnation?: (number|Long|null);

                /** PeerResponse removedMember */
                removedMember?: (quorate.member.RemovedMember.$Properties|null);

                /** PeerResponse removal */
                removal?: (quorate.member.Removal.$Properties|null);

                /** PeerResponse storage */
                storage?: (number|Long|null);

                /** PeerResponse colo */
                colo?: (string|null);

                /** PeerResponse hash */
                hash?: (quorate.member.HashResponse.$Properties|null);

                /** PeerResponse logEnd */
                logEnd?: (quorate.member.LogEnd.$Properties|null);

                /** PeerResponse maxFormat */
                maxFormat?: (number|null);

                /** PeerResponse warmMs */
                warmMs?: (number|null);

                /** PeerResponse hasReaders */
                hasReaders?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a PeerResponse. */
            type $Shape = quorate.member.PeerResponse.$Properties;
        }

        /**
         * Properties of a HashRequest.
         * @deprecated Use quorate.member.HashRequest.$Properties instead.
         */
        interface IHashRequest extends quorate.member.HashRequest.$Properties {
        }

        /** Represents a HashRequest. */
        class HashRequest {

            /**
             * Constructs a new HashRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.HashRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** HashRequest revision. */
            revision: (number|Long);

            /** HashRequest compactRevision. */
            compactRevision: (number|Long);

            /**
             * Encodes the specified HashRequest message. Does not implicitly {@link quorate.member.HashRequest.verify|verify} messages.
             * @param message HashRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.HashRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a HashRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.HashRequest & quorate.member.HashRequest.$Shape} HashRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.HashRequest & quorate.member.HashRequest.$Shape;
        }

        namespace HashRequest {

            /** Properties of a HashRequest. */
            interface $Properties {

                /** HashRequest revision */
                revision?: (number|Long|null);

                /** HashRequest compactRevision */
                compactRevision?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a HashRequest. */
            type $Shape = quorate.member.HashRequest.$Properties;
        }

        /**
         * Properties of a HashResponse.
         * @deprecated Use quorate.member.HashResponse.$Properties instead.
         */
        interface IHashResponse extends quorate.member.HashResponse.$Properties {
        }

        /** Represents a HashResponse. */
        class HashResponse {

            /**
             * Constructs a new HashResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.HashResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** HashResponse state. */
            state: number;

            /** HashResponse hash. */
            hash: number;

            /**
             * Encodes the specified HashResponse message. Does not implicitly {@link quorate.member.HashResponse.verify|verify} messages.
             * @param message HashResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.HashResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a HashResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.HashResponse & quorate.member.HashResponse.$Shape} HashResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.HashResponse & quorate.member.HashResponse.$Shape;
        }

        namespace HashResponse {

            /** Properties of a HashResponse. */
            interface $Properties {

                /** HashResponse state */
                state?: (number|null);

                /** HashResponse hash */
                hash?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a HashResponse. */
            type $Shape = quorate.member.HashResponse.$Properties;
        }

        /**
         * Properties of a CorruptionState.
         * @deprecated Use quorate.member.CorruptionState.$Properties instead.
         */
        interface ICorruptionState extends quorate.member.CorruptionState.$Properties {
        }

        /** Represents a CorruptionState. */
        class CorruptionState {

            /**
             * Constructs a new CorruptionState.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.CorruptionState.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CorruptionState version. */
            version: number;

            /** CorruptionState checked. */
            checked: (number|Long);

            /** CorruptionState due. */
            due: (number|Long);

            /**
             * Encodes the specified CorruptionState message. Does not implicitly {@link quorate.member.CorruptionState.verify|verify} messages.
             * @param message CorruptionState message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.CorruptionState.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CorruptionState message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.CorruptionState & quorate.member.CorruptionState.$Shape} CorruptionState
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.CorruptionState & quorate.member.CorruptionState.$Shape;
        }

        namespace CorruptionState {

            /** Properties of a CorruptionState. */
            interface $Properties {

                /** CorruptionState version */
                version?: (number|null);

                /** CorruptionState checked */
                checked?: (number|Long|null);

                /** CorruptionState due */
                due?: (number|Long|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CorruptionState. */
            type $Shape = quorate.member.CorruptionState.$Properties;
        }

        /**
         * Properties of an AbsenceState.
         * @deprecated Use quorate.member.AbsenceState.$Properties instead.
         */
        interface IAbsenceState extends quorate.member.AbsenceState.$Properties {
        }

        /** Represents an AbsenceState. */
        class AbsenceState {

            /**
             * Constructs a new AbsenceState.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.AbsenceState.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** AbsenceState version. */
            version: number;

            /** AbsenceState due. */
            due: (number|Long);

            /** AbsenceState wait. */
            wait: (number|Long);

            /** AbsenceState members. */
            members: (number|Long)[];

            /**
             * Encodes the specified AbsenceState message. Does not implicitly {@link quorate.member.AbsenceState.verify|verify} messages.
             * @param message AbsenceState message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.AbsenceState.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AbsenceState message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.AbsenceState & quorate.member.AbsenceState.$Shape} AbsenceState
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.AbsenceState & quorate.member.AbsenceState.$Shape;
        }

        namespace AbsenceState {

            /** Properties of an AbsenceState. */
            interface $Properties {

                /** AbsenceState version */
                version?: (number|null);

                /** AbsenceState due */
                due?: (number|Long|null);

                /** AbsenceState wait */
                wait?: (number|Long|null);

                /** AbsenceState members */
                members?: ((number|Long)[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an AbsenceState. */
            type $Shape = quorate.member.AbsenceState.$Properties;
        }

        /**
         * Properties of an Events.
         * @deprecated Use quorate.member.Events.$Properties instead.
         */
        interface IEvents extends quorate.member.Events.$Properties {
        }

        /** Represents an Events. */
        class Events {

            /**
             * Constructs a new Events.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.Events.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Events version. */
            version: number;

            /** Events leaders. */
            leaders: quorate.member.LeaderEvent.$Properties[];

            /** Events changes. */
            changes: quorate.member.ChangeEvent.$Properties[];

            /**
             * Encodes the specified Events message. Does not implicitly {@link quorate.member.Events.verify|verify} messages.
             * @param message Events message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.Events.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Events message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.Events & quorate.member.Events.$Shape} Events
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.Events & quorate.member.Events.$Shape;
        }

        namespace Events {

            /** Properties of an Events. */
            interface $Properties {

                /** Events version */
                version?: (number|null);

                /** Events leaders */
                leaders?: (quorate.member.LeaderEvent.$Properties[]|null);

                /** Events changes */
                changes?: (quorate.member.ChangeEvent.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an Events. */
            type $Shape = quorate.member.Events.$Properties;
        }

        /**
         * Properties of a LeaderEvent.
         * @deprecated Use quorate.member.LeaderEvent.$Properties instead.
         */
        interface ILeaderEvent extends quorate.member.LeaderEvent.$Properties {
        }

        /** Represents a LeaderEvent. */
        class LeaderEvent {

            /**
             * Constructs a new LeaderEvent.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.LeaderEvent.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LeaderEvent time. */
            time: (number|Long);

            /** LeaderEvent term. */
            term: (number|Long);

            /** LeaderEvent cause. */
            cause: quorate.member.LeaderEvent.Cause;

            /** LeaderEvent member. */
            member: string;

            /**
             * Encodes the specified LeaderEvent message. Does not implicitly {@link quorate.member.LeaderEvent.verify|verify} messages.
             * @param message LeaderEvent message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.LeaderEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LeaderEvent message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.LeaderEvent & quorate.member.LeaderEvent.$Shape} LeaderEvent
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.LeaderEvent & quorate.member.LeaderEvent.$Shape;
        }

        namespace LeaderEvent {

            /** Properties of a LeaderEvent. */
            interface $Properties {

                /** LeaderEvent time */
                time?: (number|Long|null);

                /** LeaderEvent term */
                term?: (number|Long|null);

                /** LeaderEvent cause */
                cause?: (quorate.member.LeaderEvent.Cause|null);

                /** LeaderEvent member */
                member?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LeaderEvent. */
            type $Shape = quorate.member.LeaderEvent.$Properties;

            /** Cause enum. */
            enum Cause {

                /** UNKNOWN value */
                UNKNOWN = 0,

                /** TIMEOUT value */
                TIMEOUT = 1,

                /** HANDOVER value */
                HANDOVER = 2,

                /** PLACEMENT value */
                PLACEMENT = 3,

                /** NO_MAJORITY value */
                NO_MAJORITY = 4
            }
        }

        /**
         * Properties of a ChangeEvent.
         * @deprecated Use quorate.member.ChangeEvent.$Properties instead.
         */
        interface IChangeEvent extends quorate.member.ChangeEvent.$Properties {
        }

        /** Represents a ChangeEvent. */
        class ChangeEvent {

            /**
             * Constructs a new ChangeEvent.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.ChangeEvent.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ChangeEvent time. */
            time: (number|Long);

            /** ChangeEvent method. */
            method: quorate.member.Method;

            /** ChangeEvent user. */
            user: string;

            /** ChangeEvent change. */
            change: string;

            /** ChangeEvent unknown. */
            unknown: boolean;

            /**
             * Encodes the specified ChangeEvent message. Does not implicitly {@link quorate.member.ChangeEvent.verify|verify} messages.
             * @param message ChangeEvent message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.ChangeEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ChangeEvent message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.ChangeEvent & quorate.member.ChangeEvent.$Shape} ChangeEvent
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.ChangeEvent & quorate.member.ChangeEvent.$Shape;
        }

        namespace ChangeEvent {

            /** Properties of a ChangeEvent. */
            interface $Properties {

                /** ChangeEvent time */
                time?: (number|Long|null);

                /** ChangeEvent method */
                method?: (quorate.member.Method|null);

                /** ChangeEvent user */
                user?: (string|null);

                /** ChangeEvent change */
                change?: (string|null);

                /** ChangeEvent unknown */
                unknown?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ChangeEvent. */
            type $Shape = quorate.member.ChangeEvent.$Properties;
        }

        /**
         * Properties of a LogEntry.
         * @deprecated Use quorate.member.LogEntry.$Properties instead.
         */
        interface ILogEntry extends quorate.member.LogEntry.$Properties {
        }

        /** Represents a LogEntry. */
        class LogEntry {

            /**
             * Constructs a new LogEntry.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.LogEntry.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LogEntry version. */
            version: number;

            /** LogEntry requestId. */
            requestId: Uint8Array;

            /** LogEntry retry. */
            retry: boolean;

            /** LogEntry since. */
            since: (number|Long);

            /** LogEntry put. */
            put?: (Uint8Array|null);

            /** LogEntry deleteRange. */
            deleteRange?: (Uint8Array|null);

            /** LogEntry txn. */
            txn?: (Uint8Array|null);

            /** LogEntry compaction. */
            compaction?: (Uint8Array|null);

            /** LogEntry leaseGrant. */
            leaseGrant?: (Uint8Array|null);

            /** LogEntry leaseRevoke. */
            leaseRevoke?: (Uint8Array|null);

            /** LogEntry auth. */
            auth?: (quorate.member.AuthEntry.$Properties|null);

            /** LogEntry alarm. */
            alarm?: (Uint8Array|null);

            /** LogEntry downgrade. */
            downgrade?: (Uint8Array|null);

            /** LogEntry raiseFormat. */
            raiseFormat?: (number|null);

            /** LogEntry clusters. */
            clusters?: (Uint8Array|null);

            /** LogEntry settlement. */
            settlement?: (quorate.member.SettlementEntry.$Properties|null);

            /** LogEntry rollback. */
            rollback?: (Uint8Array|null);

            /** LogEntry time. */
            time: (number|Long);

            /** LogEntry granted. */
            granted: (number|Long);

            /** LogEntry firstLease. */
            firstLease: (number|Long);

            /** LogEntry user. */
            user: string;

            /** LogEntry authRevision. */
            authRevision: (number|Long);

            /** LogEntry request. */
            request?: ("put"|"deleteRange"|"txn"|"compaction"|"leaseGrant"|"leaseRevoke"|"auth"|"alarm"|"downgrade"|"raiseFormat"|"clusters"|"settlement"|"rollback");

            /**
             * Encodes the specified LogEntry message. Does not implicitly {@link quorate.member.LogEntry.verify|verify} messages.
             * @param message LogEntry message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.LogEntry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LogEntry message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.LogEntry & quorate.member.LogEntry.$Shape} LogEntry
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.LogEntry & quorate.member.LogEntry.$Shape;
        }

        namespace LogEntry {

            /** Properties of a LogEntry. */
            interface $Properties {

                /** LogEntry version */
                version?: (number|null);

                /** LogEntry requestId */
                requestId?: (Uint8Array|null);

                /** LogEntry retry */
                retry?: (boolean|null);

                /** LogEntry since */
                since?: (number|Long|null);

                /** LogEntry put */
                put?: (Uint8Array|null);

                /** LogEntry deleteRange */
                deleteRange?: (Uint8Array|null);

                /** LogEntry txn */
                txn?: (Uint8Array|null);

                /** LogEntry compaction */
                compaction?: (Uint8Array|null);

                /** LogEntry leaseGrant */
                leaseGrant?: (Uint8Array|null);

                /** LogEntry leaseRevoke */
                leaseRevoke?: (Uint8Array|null);

                /** LogEntry auth */
                auth?: (quorate.member.AuthEntry.$Properties|null);

                /** LogEntry alarm */
                alarm?: (Uint8Array|null);

                /** LogEntry downgrade */
                downgrade?: (Uint8Array|null);

                /** LogEntry raiseFormat */
                raiseFormat?: (number|null);

                /** LogEntry clusters */
                clusters?: (Uint8Array|null);

                /** LogEntry settlement */
                settlement?: (quorate.member.SettlementEntry.$Properties|null);

                /** LogEntry rollback */
                rollback?: (Uint8Array|null);

                /** LogEntry time */
                time?: (number|Long|null);

                /** LogEntry granted */
                granted?: (number|Long|null);

                /** LogEntry firstLease */
                firstLease?: (number|Long|null);

                /** LogEntry user */
                user?: (string|null);

                /** LogEntry authRevision */
                authRevision?: (number|Long|null);

                /** LogEntry request */
                request?: ("put"|"deleteRange"|"txn"|"compaction"|"leaseGrant"|"leaseRevoke"|"auth"|"alarm"|"downgrade"|"raiseFormat"|"clusters"|"settlement"|"rollback");

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Narrowed shape of a LogEntry. */
            type $Shape = {
              version?: number|null;
              requestId?: Uint8Array|null;
              retry?: boolean|null;
              since?: number|Long|null;
              put?: Uint8Array|null;
              deleteRange?: Uint8Array|null;
              txn?: Uint8Array|null;
              compaction?: Uint8Array|null;
              leaseGrant?: Uint8Array|null;
              leaseRevoke?: Uint8Array|null;
              auth?: quorate.member.AuthEntry.$Shape|null;
              alarm?: Uint8Array|null;
              downgrade?: Uint8Array|null;
              raiseFormat?: number|null;
              clusters?: Uint8Array|null;
              settlement?: quorate.member.SettlementEntry.$Shape|null;
              rollback?: Uint8Array|null;
              time?: number|Long|null;
              granted?: number|Long|null;
              firstLease?: number|Long|null;
              user?: string|null;
              authRevision?: number|Long|null;
              $unknowns?: Uint8Array[];
            } & (
              ({ request?: undefined; put?: null; deleteRange?: null; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm?: null; downgrade?: null; raiseFormat?: null; clusters?: null; settlement?: null; rollback?: null }|{ request?: "put"; put: Uint8Array; deleteRange?: null; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm?: null; downgrade?: null; raiseFormat?: null; clusters?: null; settlement?: null; rollback?: null }|{ request?: "deleteRange"; put?: null; deleteRange: Uint8Array; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm?: null; downgrade?: null; raiseFormat?: null; clusters?: null; settlement?: null; rollback?: null }|{ request?: "txn"; put?: null; deleteRange?: null; txn: Uint8Array; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm?: null; downgrade?: null; raiseFormat?: null; clusters?: null; settlement?: null; rollback?: null }|{ request?: "compaction"; put?: null; deleteRange?: null; txn?: null; compaction: Uint8Array; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm?: null; downgrade?: null; raiseFormat?: null; clusters?: null; settlement?: null; rollback?: null }|{ request?: "leaseGrant"; put?: null; deleteRange?: null; txn?: null; compaction?: null; leaseGrant: Uint8Array; leaseRevoke?: null; auth?: null; alarm?: null; downgrade?: null; raiseFormat?: null; clusters?: null; settlement?: null; rollback?: null }|{ request?: "leaseRevoke"; put?: null; deleteRange?: null; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke: Uint8Array; auth?: null; alarm?: null; downgrade?: null; raiseFormat?: null; clusters?: null; settlement?: null; rollback?: null }|{ request?: "auth"; put?: null; deleteRange?: null; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth: quorate.member.AuthEntry.$Shape; alarm?: null; downgrade?: null; raiseFormat?: null; clusters?: null; settlement?: null; rollback?: null }|{ request?: "alarm"; put?: null; deleteRange?: null; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm: Uint8Array; downgrade?: null; raiseFormat?: null; clusters?: null; settlement?: null; rollback?: null }|{ request?: "downgrade"; put?: null; deleteRange?: null; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm?: null; downgrade: Uint8Array; raiseFormat?: null; clusters?: null; settlement?: null; rollback?: null }|{ request?: "raiseFormat"; put?: null; deleteRange?: null; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm?: null; downgrade?: null; raiseFormat: number; clusters?: null; settlement?: null; rollback?: null }|{ request?: "clusters"; put?: null; deleteRange?: null; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm?: null; downgrade?: null; raiseFormat?: null; clusters: Uint8Array; settlement?: null; rollback?: null }|{ request?: "settlement"; put?: null; deleteRange?: null; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm?: null; downgrade?: null; raiseFormat?: null; clusters?: null; settlement: quorate.member.SettlementEntry.$Shape; rollback?: null }|{ request?: "rollback"; put?: null; deleteRange?: null; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm?: null; downgrade?: null; raiseFormat?: null; clusters?: null; settlement?: null; rollback: Uint8Array })
            );
        }

        /**
         * Properties of an AuthEntry.
         * @deprecated Use quorate.member.AuthEntry.$Properties instead.
         */
        interface IAuthEntry extends quorate.member.AuthEntry.$Properties {
        }

        /** Represents an AuthEntry. */
        class AuthEntry {

            /**
             * Constructs a new AuthEntry.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.AuthEntry.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** AuthEntry method. */
            method: quorate.member.Method;

            /** AuthEntry body. */
            body: Uint8Array;

            /**
             * Encodes the specified AuthEntry message. Does not implicitly {@link quorate.member.AuthEntry.verify|verify} messages.
             * @param message AuthEntry message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.AuthEntry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AuthEntry message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.AuthEntry & quorate.member.AuthEntry.$Shape} AuthEntry
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.AuthEntry & quorate.member.AuthEntry.$Shape;
        }

        namespace AuthEntry {

            /** Properties of an AuthEntry. */
            interface $Properties {

                /** AuthEntry method */
                method?: (quorate.member.Method|null);

                /** AuthEntry body */
                body?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an AuthEntry. */
            type $Shape = quorate.member.AuthEntry.$Properties;
        }

        /**
         * Properties of a SettlementEntry.
         * @deprecated Use quorate.member.SettlementEntry.$Properties instead.
         */
        interface ISettlementEntry extends quorate.member.SettlementEntry.$Properties {
        }

        /** Represents a SettlementEntry. */
        class SettlementEntry {

            /**
             * Constructs a new SettlementEntry.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.SettlementEntry.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SettlementEntry method. */
            method: quorate.member.Method;

            /** SettlementEntry body. */
            body: Uint8Array;

            /**
             * Encodes the specified SettlementEntry message. Does not implicitly {@link quorate.member.SettlementEntry.verify|verify} messages.
             * @param message SettlementEntry message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.SettlementEntry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SettlementEntry message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.SettlementEntry & quorate.member.SettlementEntry.$Shape} SettlementEntry
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.SettlementEntry & quorate.member.SettlementEntry.$Shape;
        }

        namespace SettlementEntry {

            /** Properties of a SettlementEntry. */
            interface $Properties {

                /** SettlementEntry method */
                method?: (quorate.member.Method|null);

                /** SettlementEntry body */
                body?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SettlementEntry. */
            type $Shape = quorate.member.SettlementEntry.$Properties;
        }

        /**
         * Properties of a ConfChangeContext.
         * @deprecated Use quorate.member.ConfChangeContext.$Properties instead.
         */
        interface IConfChangeContext extends quorate.member.ConfChangeContext.$Properties {
        }

        /** Represents a ConfChangeContext. */
        class ConfChangeContext {

            /**
             * Constructs a new ConfChangeContext.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.member.ConfChangeContext.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ConfChangeContext requestId. */
            requestId: Uint8Array;

            /** ConfChangeContext member. */
            member?: (quorate.member.Member.$Properties|null);

            /** ConfChangeContext promote. */
            promote: boolean;

            /** ConfChangeContext publish. */
            publish: boolean;

            /** ConfChangeContext rejection. */
            rejection: number;

            /** ConfChangeContext describe. */
            describe: boolean;

            /** ConfChangeContext maxLearners. */
            maxLearners?: (number|null);

            /**
             * Encodes the specified ConfChangeContext message. Does not implicitly {@link quorate.member.ConfChangeContext.verify|verify} messages.
             * @param message ConfChangeContext message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.member.ConfChangeContext.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ConfChangeContext message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.member.ConfChangeContext & quorate.member.ConfChangeContext.$Shape} ConfChangeContext
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.member.ConfChangeContext & quorate.member.ConfChangeContext.$Shape;
        }

        namespace ConfChangeContext {

            /** Properties of a ConfChangeContext. */
            interface $Properties {

                /** ConfChangeContext requestId */
                requestId?: (Uint8Array|null);

                /** ConfChangeContext member */
                member?: (quorate.member.Member.$Properties|null);

                /** ConfChangeContext promote */
                promote?: (boolean|null);

                /** ConfChangeContext publish */
                publish?: (boolean|null);

                /** ConfChangeContext rejection */
                rejection?: (number|null);

                /** ConfChangeContext describe */
                describe?: (boolean|null);

                /** ConfChangeContext maxLearners */
                maxLearners?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ConfChangeContext. */
            type $Shape = quorate.member.ConfChangeContext.$Properties;
        }
    }
}
