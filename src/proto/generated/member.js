// Generated from src/proto/member.proto by `npm run generate`. Do not edit.
/*eslint-disable block-scoped-var, id-length, no-control-regex, no-magic-numbers, no-mixed-operators, no-prototype-builtins, no-redeclare, no-shadow, no-var, sort-vars, default-case, jsdoc/require-param*/
import $protobuf from "../protobuf.ts";

// Common aliases
const $Reader = $protobuf.Reader, $Writer = $protobuf.Writer, $util = $protobuf.util;
const $Object = $util.global.Object, $undefined = $util.global.undefined, $Error = $util.global.Error, $RangeError = $util.global.RangeError;

// Exported root namespace
const $root = $protobuf.roots["member"] || ($protobuf.roots["member"] = {});

export const quorate = $root.quorate = (() => {

    /**
     * Namespace quorate.
     * @exports quorate
     * @namespace
     */
    const quorate = {};

    quorate.member = (function() {

        /**
         * Namespace member.
         * @memberof quorate
         * @namespace
         */
        const member = {};

        /**
         * Method enum.
         * @name quorate.member.Method
         * @enum {number}
         * @property {number} METHOD_UNSPECIFIED=0 METHOD_UNSPECIFIED value
         * @property {number} RANGE=1 RANGE value
         * @property {number} PUT=2 PUT value
         * @property {number} DELETE_RANGE=3 DELETE_RANGE value
         * @property {number} TXN=4 TXN value
         * @property {number} COMPACT=5 COMPACT value
         * @property {number} LEASE_GRANT=6 LEASE_GRANT value
         * @property {number} LEASE_REVOKE=7 LEASE_REVOKE value
         * @property {number} LEASE_KEEP_ALIVE=8 LEASE_KEEP_ALIVE value
         * @property {number} LEASE_TIME_TO_LIVE=9 LEASE_TIME_TO_LIVE value
         * @property {number} LEASE_LEASES=10 LEASE_LEASES value
         * @property {number} LEASE_KEEP_ALIVES=19 LEASE_KEEP_ALIVES value
         * @property {number} STATUS=11 STATUS value
         * @property {number} HASH_KV=12 HASH_KV value
         * @property {number} CHECK=13 CHECK value
         * @property {number} CREATE=14 CREATE value
         * @property {number} NEXT=15 NEXT value
         * @property {number} MEMBER_LIST=16 MEMBER_LIST value
         * @property {number} METRICS=18 METRICS value
         * @property {number} EVENTS=20 EVENTS value
         * @property {number} ALARM=30 ALARM value
         * @property {number} DEFRAGMENT=31 DEFRAGMENT value
         * @property {number} HASH=32 HASH value
         * @property {number} MOVE_LEADER=33 MOVE_LEADER value
         * @property {number} DOWNGRADE=34 DOWNGRADE value
         * @property {number} AUTH_ENABLE=60 AUTH_ENABLE value
         * @property {number} AUTH_DISABLE=61 AUTH_DISABLE value
         * @property {number} AUTH_STATUS=62 AUTH_STATUS value
         * @property {number} AUTHENTICATE=63 AUTHENTICATE value
         * @property {number} USER_ADD=64 USER_ADD value
         * @property {number} USER_GET=65 USER_GET value
         * @property {number} USER_LIST=66 USER_LIST value
         * @property {number} USER_DELETE=67 USER_DELETE value
         * @property {number} USER_CHANGE_PASSWORD=68 USER_CHANGE_PASSWORD value
         * @property {number} USER_GRANT_ROLE=69 USER_GRANT_ROLE value
         * @property {number} USER_REVOKE_ROLE=70 USER_REVOKE_ROLE value
         * @property {number} ROLE_ADD=71 ROLE_ADD value
         * @property {number} ROLE_GET=72 ROLE_GET value
         * @property {number} ROLE_LIST=73 ROLE_LIST value
         * @property {number} ROLE_DELETE=74 ROLE_DELETE value
         * @property {number} ROLE_GRANT_PERMISSION=75 ROLE_GRANT_PERMISSION value
         * @property {number} ROLE_REVOKE_PERMISSION=76 ROLE_REVOKE_PERMISSION value
         * @property {number} AUTH_RECORD=77 AUTH_RECORD value
         * @property {number} AUTH_BOOTSTRAP=78 AUTH_BOOTSTRAP value
         * @property {number} RAISE_FORMAT=95 RAISE_FORMAT value
         * @property {number} FORMAT_STATUS=120 FORMAT_STATUS value
         * @property {number} RESTART=180 RESTART value
         * @property {number} AUTH_ADMIT=80 AUTH_ADMIT value
         * @property {number} AUTH_RIGHT=81 AUTH_RIGHT value
         * @property {number} AUTH_WRONG=82 AUTH_WRONG value
         * @property {number} AUTH_TOKEN_USE=79 AUTH_TOKEN_USE value
         * @property {number} SNAPSHOT=110 SNAPSHOT value
         * @property {number} RESTORE=111 RESTORE value
         * @property {number} HOLD=112 HOLD value
         * @property {number} MEMBER_ADD=40 MEMBER_ADD value
         * @property {number} MEMBER_PROMOTE=41 MEMBER_PROMOTE value
         * @property {number} MEMBER_UPDATE=42 MEMBER_UPDATE value
         * @property {number} MEMBER_REMOVE=43 MEMBER_REMOVE value
         * @property {number} MEMBER_ADDRESSES=44 MEMBER_ADDRESSES value
         * @property {number} RECOVER=45 RECOVER value
         * @property {number} CLUSTER_FIND=100 CLUSTER_FIND value
         * @property {number} CLUSTER_LIST=101 CLUSTER_LIST value
         * @property {number} CLUSTER_CHANGE=102 CLUSTER_CHANGE value
         * @property {number} REPLACE=160 REPLACE value
         * @property {number} SETTLE=250 SETTLE value
         * @property {number} SETTLE_POLL=251 SETTLE_POLL value
         * @property {number} GET_CACHE_LIFETIME=252 GET_CACHE_LIFETIME value
         * @property {number} SET_CACHE_LIFETIME=253 SET_CACHE_LIFETIME value
         * @property {number} SHORTEN_SETTLE_WAIT=254 SHORTEN_SETTLE_WAIT value
         * @property {number} EXPIRE_REMOVAL=255 EXPIRE_REMOVAL value
         * @property {number} CONFIRM_REMOVAL=256 CONFIRM_REMOVAL value
         * @property {number} API_KEY_CREATE=260 API_KEY_CREATE value
         * @property {number} API_KEY_LIST=261 API_KEY_LIST value
         * @property {number} API_KEY_REVOKE=262 API_KEY_REVOKE value
         * @property {number} USER_CHANGE_OWN_PASSWORD=263 USER_CHANGE_OWN_PASSWORD value
         * @property {number} HISTORY=270 HISTORY value
         * @property {number} ROLLBACK=271 ROLLBACK value
         * @property {number} GET_SCHEMA=280 GET_SCHEMA value
         */
        member.Method = (function() {
            const valuesById = $Object.create(null), values = $Object.create(valuesById);
            values[valuesById[0] = "METHOD_UNSPECIFIED"] = 0;
            values[valuesById[1] = "RANGE"] = 1;
            values[valuesById[2] = "PUT"] = 2;
            values[valuesById[3] = "DELETE_RANGE"] = 3;
            values[valuesById[4] = "TXN"] = 4;
            values[valuesById[5] = "COMPACT"] = 5;
            values[valuesById[6] = "LEASE_GRANT"] = 6;
            values[valuesById[7] = "LEASE_REVOKE"] = 7;
            values[valuesById[8] = "LEASE_KEEP_ALIVE"] = 8;
            values[valuesById[9] = "LEASE_TIME_TO_LIVE"] = 9;
            values[valuesById[10] = "LEASE_LEASES"] = 10;
            values[valuesById[19] = "LEASE_KEEP_ALIVES"] = 19;
            values[valuesById[11] = "STATUS"] = 11;
            values[valuesById[12] = "HASH_KV"] = 12;
            values[valuesById[13] = "CHECK"] = 13;
            values[valuesById[14] = "CREATE"] = 14;
            values[valuesById[15] = "NEXT"] = 15;
            values[valuesById[16] = "MEMBER_LIST"] = 16;
            values[valuesById[18] = "METRICS"] = 18;
            values[valuesById[20] = "EVENTS"] = 20;
            values[valuesById[30] = "ALARM"] = 30;
            values[valuesById[31] = "DEFRAGMENT"] = 31;
            values[valuesById[32] = "HASH"] = 32;
            values[valuesById[33] = "MOVE_LEADER"] = 33;
            values[valuesById[34] = "DOWNGRADE"] = 34;
            values[valuesById[60] = "AUTH_ENABLE"] = 60;
            values[valuesById[61] = "AUTH_DISABLE"] = 61;
            values[valuesById[62] = "AUTH_STATUS"] = 62;
            values[valuesById[63] = "AUTHENTICATE"] = 63;
            values[valuesById[64] = "USER_ADD"] = 64;
            values[valuesById[65] = "USER_GET"] = 65;
            values[valuesById[66] = "USER_LIST"] = 66;
            values[valuesById[67] = "USER_DELETE"] = 67;
            values[valuesById[68] = "USER_CHANGE_PASSWORD"] = 68;
            values[valuesById[69] = "USER_GRANT_ROLE"] = 69;
            values[valuesById[70] = "USER_REVOKE_ROLE"] = 70;
            values[valuesById[71] = "ROLE_ADD"] = 71;
            values[valuesById[72] = "ROLE_GET"] = 72;
            values[valuesById[73] = "ROLE_LIST"] = 73;
            values[valuesById[74] = "ROLE_DELETE"] = 74;
            values[valuesById[75] = "ROLE_GRANT_PERMISSION"] = 75;
            values[valuesById[76] = "ROLE_REVOKE_PERMISSION"] = 76;
            values[valuesById[77] = "AUTH_RECORD"] = 77;
            values[valuesById[78] = "AUTH_BOOTSTRAP"] = 78;
            values[valuesById[95] = "RAISE_FORMAT"] = 95;
            values[valuesById[120] = "FORMAT_STATUS"] = 120;
            values[valuesById[180] = "RESTART"] = 180;
            values[valuesById[80] = "AUTH_ADMIT"] = 80;
            values[valuesById[81] = "AUTH_RIGHT"] = 81;
            values[valuesById[82] = "AUTH_WRONG"] = 82;
            values[valuesById[79] = "AUTH_TOKEN_USE"] = 79;
            values[valuesById[110] = "SNAPSHOT"] = 110;
            values[valuesById[111] = "RESTORE"] = 111;
            values[valuesById[112] = "HOLD"] = 112;
            values[valuesById[40] = "MEMBER_ADD"] = 40;
            values[valuesById[41] = "MEMBER_PROMOTE"] = 41;
            values[valuesById[42] = "MEMBER_UPDATE"] = 42;
            values[valuesById[43] = "MEMBER_REMOVE"] = 43;
            values[valuesById[44] = "MEMBER_ADDRESSES"] = 44;
            values[valuesById[45] = "RECOVER"] = 45;
            values[valuesById[100] = "CLUSTER_FIND"] = 100;
            values[valuesById[101] = "CLUSTER_LIST"] = 101;
            values[valuesById[102] = "CLUSTER_CHANGE"] = 102;
            values[valuesById[160] = "REPLACE"] = 160;
            values[valuesById[250] = "SETTLE"] = 250;
            values[valuesById[251] = "SETTLE_POLL"] = 251;
            values[valuesById[252] = "GET_CACHE_LIFETIME"] = 252;
            values[valuesById[253] = "SET_CACHE_LIFETIME"] = 253;
            values[valuesById[254] = "SHORTEN_SETTLE_WAIT"] = 254;
            values[valuesById[255] = "EXPIRE_REMOVAL"] = 255;
            values[valuesById[256] = "CONFIRM_REMOVAL"] = 256;
            values[valuesById[260] = "API_KEY_CREATE"] = 260;
            values[valuesById[261] = "API_KEY_LIST"] = 261;
            values[valuesById[262] = "API_KEY_REVOKE"] = 262;
            values[valuesById[263] = "USER_CHANGE_OWN_PASSWORD"] = 263;
            values[valuesById[270] = "HISTORY"] = 270;
            values[valuesById[271] = "ROLLBACK"] = 271;
            values[valuesById[280] = "GET_SCHEMA"] = 280;
            return values;
        })();

        member.SettleGoal = (function() {

            /**
             * Properties of a SettleGoal.
             * @typedef {Object} quorate.member.SettleGoal.$Properties
             * @property {number|Long|null} [revision] SettleGoal revision
             * @property {number|Long|null} [lifetimeVersion] SettleGoal lifetimeVersion
             * @property {number|Long|null} [cluster] SettleGoal cluster
             * @property {number|null} [timeoutMs] SettleGoal timeoutMs
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a SettleGoal.
             * @memberof quorate.member
             * @interface ISettleGoal
             * @augments quorate.member.SettleGoal.$Properties
             * @deprecated Use quorate.member.SettleGoal.$Properties instead.
             */

            /**
             * Shape of a SettleGoal.
             * @typedef {quorate.member.SettleGoal.$Properties} quorate.member.SettleGoal.$Shape
             */

            /**
             * Constructs a new SettleGoal.
             * @memberof quorate.member
             * @classdesc Represents a SettleGoal.
             * @constructor
             * @param {quorate.member.SettleGoal.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const SettleGoal = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * SettleGoal revision.
             * @member {number|Long} revision
             * @memberof quorate.member.SettleGoal
             * @instance
             */
            SettleGoal.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SettleGoal lifetimeVersion.
             * @member {number|Long} lifetimeVersion
             * @memberof quorate.member.SettleGoal
             * @instance
             */
            SettleGoal.prototype.lifetimeVersion = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SettleGoal cluster.
             * @member {number|Long} cluster
             * @memberof quorate.member.SettleGoal
             * @instance
             */
            SettleGoal.prototype.cluster = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SettleGoal timeoutMs.
             * @member {number} timeoutMs
             * @memberof quorate.member.SettleGoal
             * @instance
             */
            SettleGoal.prototype.timeoutMs = 0;

            /**
             * Encodes the specified SettleGoal message. Does not implicitly {@link quorate.member.SettleGoal.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.SettleGoal
             * @static
             * @param {quorate.member.SettleGoal.$Properties} message SettleGoal message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            SettleGoal.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.revision);
                if (message.lifetimeVersion != null && $Object.hasOwnProperty.call(message, "lifetimeVersion") && (typeof message.lifetimeVersion === "object" ? message.lifetimeVersion.low || message.lifetimeVersion.high : message.lifetimeVersion !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.lifetimeVersion);
                if (message.cluster != null && $Object.hasOwnProperty.call(message, "cluster") && (typeof message.cluster === "object" ? message.cluster.low || message.cluster.high : message.cluster !== 0))
                    writer.uint32(/* id 3, wireType 1 =*/25).fixed64(message.cluster);
                if (message.timeoutMs != null && $Object.hasOwnProperty.call(message, "timeoutMs") && message.timeoutMs !== 0)
                    writer.uint32(/* id 4, wireType 0 =*/32).uint32(message.timeoutMs);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a SettleGoal message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.SettleGoal
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.SettleGoal & quorate.member.SettleGoal.$Shape} SettleGoal
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            SettleGoal.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.SettleGoal();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.revision = value;
                            else
                                delete message.revision;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.lifetimeVersion = value;
                            else
                                delete message.lifetimeVersion;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.cluster = value;
                            else
                                delete message.cluster;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.timeoutMs = value;
                            else
                                delete message.timeoutMs;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return SettleGoal;
        })();

        member.SettleStatus = (function() {

            /**
             * Properties of a SettleStatus.
             * @typedef {Object} quorate.member.SettleStatus.$Properties
             * @property {number|Long|null} [cluster] SettleStatus cluster
             * @property {number|Long|null} [member] SettleStatus member
             * @property {boolean|null} [reached] SettleStatus reached
             * @property {boolean|null} [removed] SettleStatus removed
             * @property {Array.<quorate.member.Member.$Properties>|null} [members] SettleStatus members
             * @property {Array.<quorate.member.Member.$Properties>|null} [departing] SettleStatus departing
             * @property {number|null} [waitMs] SettleStatus waitMs
             * @property {number|Long|null} [generation] SettleStatus generation
             * @property {number|Long|null} [index] SettleStatus index
             * @property {number|Long|null} [term] SettleStatus term
             * @property {number|Long|null} [revision] SettleStatus revision
             * @property {Array.<number|Long>|null} [confirmed] SettleStatus confirmed
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a SettleStatus.
             * @memberof quorate.member
             * @interface ISettleStatus
             * @augments quorate.member.SettleStatus.$Properties
             * @deprecated Use quorate.member.SettleStatus.$Properties instead.
             */

            /**
             * Shape of a SettleStatus.
             * @typedef {quorate.member.SettleStatus.$Properties} quorate.member.SettleStatus.$Shape
             */

            /**
             * Constructs a new SettleStatus.
             * @memberof quorate.member
             * @classdesc Represents a SettleStatus.
             * @constructor
             * @param {quorate.member.SettleStatus.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const SettleStatus = function (properties) {
                this.members = [];
                this.departing = [];
                this.confirmed = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * SettleStatus cluster.
             * @member {number|Long} cluster
             * @memberof quorate.member.SettleStatus
             * @instance
             */
            SettleStatus.prototype.cluster = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SettleStatus member.
             * @member {number|Long} member
             * @memberof quorate.member.SettleStatus
             * @instance
             */
            SettleStatus.prototype.member = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SettleStatus reached.
             * @member {boolean} reached
             * @memberof quorate.member.SettleStatus
             * @instance
             */
            SettleStatus.prototype.reached = false;

            /**
             * SettleStatus removed.
             * @member {boolean} removed
             * @memberof quorate.member.SettleStatus
             * @instance
             */
            SettleStatus.prototype.removed = false;

            /**
             * SettleStatus members.
             * @member {Array.<quorate.member.Member.$Properties>} members
             * @memberof quorate.member.SettleStatus
             * @instance
             */
            SettleStatus.prototype.members = $util.emptyArray;

            /**
             * SettleStatus departing.
             * @member {Array.<quorate.member.Member.$Properties>} departing
             * @memberof quorate.member.SettleStatus
             * @instance
             */
            SettleStatus.prototype.departing = $util.emptyArray;

            /**
             * SettleStatus waitMs.
             * @member {number} waitMs
             * @memberof quorate.member.SettleStatus
             * @instance
             */
            SettleStatus.prototype.waitMs = 0;

            /**
             * SettleStatus generation.
             * @member {number|Long} generation
             * @memberof quorate.member.SettleStatus
             * @instance
             */
            SettleStatus.prototype.generation = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SettleStatus index.
             * @member {number|Long} index
             * @memberof quorate.member.SettleStatus
             * @instance
             */
            SettleStatus.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SettleStatus term.
             * @member {number|Long} term
             * @memberof quorate.member.SettleStatus
             * @instance
             */
            SettleStatus.prototype.term = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SettleStatus revision.
             * @member {number|Long} revision
             * @memberof quorate.member.SettleStatus
             * @instance
             */
            SettleStatus.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SettleStatus confirmed.
             * @member {Array.<number|Long>} confirmed
             * @memberof quorate.member.SettleStatus
             * @instance
             */
            SettleStatus.prototype.confirmed = $util.emptyArray;

            /**
             * Encodes the specified SettleStatus message. Does not implicitly {@link quorate.member.SettleStatus.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.SettleStatus
             * @static
             * @param {quorate.member.SettleStatus.$Properties} message SettleStatus message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            SettleStatus.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.cluster != null && $Object.hasOwnProperty.call(message, "cluster") && (typeof message.cluster === "object" ? message.cluster.low || message.cluster.high : message.cluster !== 0))
                    writer.uint32(/* id 1, wireType 1 =*/9).fixed64(message.cluster);
                if (message.member != null && $Object.hasOwnProperty.call(message, "member") && (typeof message.member === "object" ? message.member.low || message.member.high : message.member !== 0))
                    writer.uint32(/* id 2, wireType 1 =*/17).fixed64(message.member);
                if (message.reached != null && $Object.hasOwnProperty.call(message, "reached") && message.reached !== false)
                    writer.uint32(/* id 3, wireType 0 =*/24).bool(message.reached);
                if (message.removed != null && $Object.hasOwnProperty.call(message, "removed") && message.removed !== false)
                    writer.uint32(/* id 4, wireType 0 =*/32).bool(message.removed);
                if (message.members != null && message.members.length)
                    for (let i = 0; i < message.members.length; ++i)
                        $root.quorate.member.Member.encode(message.members[i], writer.uint32(/* id 5, wireType 2 =*/42).fork(), _depth + 1).ldelim();
                if (message.departing != null && message.departing.length)
                    for (let i = 0; i < message.departing.length; ++i)
                        $root.quorate.member.Member.encode(message.departing[i], writer.uint32(/* id 6, wireType 2 =*/50).fork(), _depth + 1).ldelim();
                if (message.waitMs != null && $Object.hasOwnProperty.call(message, "waitMs") && message.waitMs !== 0)
                    writer.uint32(/* id 7, wireType 0 =*/56).uint32(message.waitMs);
                if (message.generation != null && $Object.hasOwnProperty.call(message, "generation") && (typeof message.generation === "object" ? message.generation.low || message.generation.high : message.generation !== 0))
                    writer.uint32(/* id 8, wireType 0 =*/64).uint64(message.generation);
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 9, wireType 0 =*/72).uint64(message.index);
                if (message.term != null && $Object.hasOwnProperty.call(message, "term") && (typeof message.term === "object" ? message.term.low || message.term.high : message.term !== 0))
                    writer.uint32(/* id 10, wireType 0 =*/80).uint64(message.term);
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 11, wireType 0 =*/88).uint64(message.revision);
                if (message.confirmed != null && message.confirmed.length)
                    writer.uint32(/* id 12, wireType 2 =*/98).fixed64s(message.confirmed);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a SettleStatus message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.SettleStatus
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.SettleStatus & quorate.member.SettleStatus.$Shape} SettleStatus
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            SettleStatus.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.SettleStatus();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.cluster = value;
                            else
                                delete message.cluster;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.member = value;
                            else
                                delete message.member;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.reached = value;
                            else
                                delete message.reached;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.removed = value;
                            else
                                delete message.removed;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            if (!(message.members && message.members.length))
                                message.members = [];
                            message.members.push($root.quorate.member.Member.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 6: {
                            if (wireType !== 2)
                                break;
                            if (!(message.departing && message.departing.length))
                                message.departing = [];
                            message.departing.push($root.quorate.member.Member.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 7: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.waitMs = value;
                            else
                                delete message.waitMs;
                            continue;
                        }
                    case 8: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.generation = value;
                            else
                                delete message.generation;
                            continue;
                        }
                    case 9: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.index = value;
                            else
                                delete message.index;
                            continue;
                        }
                    case 10: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.term = value;
                            else
                                delete message.term;
                            continue;
                        }
                    case 11: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.revision = value;
                            else
                                delete message.revision;
                            continue;
                        }
                    case 12: {
                            if (wireType === 2) {
                                if (!(message.confirmed && message.confirmed.length))
                                    message.confirmed = [];
                                reader.fixed64s(message.confirmed);
                                continue;
                            }
                            if (wireType !== 1)
                                break;
                            if (!(message.confirmed && message.confirmed.length))
                                message.confirmed = [];
                            message.confirmed.push(reader.fixed64());
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return SettleStatus;
        })();

        member.Keepalives = (function() {

            /**
             * Properties of a Keepalives.
             * @typedef {Object} quorate.member.Keepalives.$Properties
             * @property {Array.<Uint8Array>|null} [messages] Keepalives messages
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Keepalives.
             * @memberof quorate.member
             * @interface IKeepalives
             * @augments quorate.member.Keepalives.$Properties
             * @deprecated Use quorate.member.Keepalives.$Properties instead.
             */

            /**
             * Shape of a Keepalives.
             * @typedef {quorate.member.Keepalives.$Properties} quorate.member.Keepalives.$Shape
             */

            /**
             * Constructs a new Keepalives.
             * @memberof quorate.member
             * @classdesc Represents a Keepalives.
             * @constructor
             * @param {quorate.member.Keepalives.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Keepalives = function (properties) {
                this.messages = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Keepalives messages.
             * @member {Array.<Uint8Array>} messages
             * @memberof quorate.member.Keepalives
             * @instance
             */
            Keepalives.prototype.messages = $util.emptyArray;

            /**
             * Encodes the specified Keepalives message. Does not implicitly {@link quorate.member.Keepalives.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.Keepalives
             * @static
             * @param {quorate.member.Keepalives.$Properties} message Keepalives message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Keepalives.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.messages != null && message.messages.length)
                    for (let i = 0; i < message.messages.length; ++i)
                        writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.messages[i]);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Keepalives message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.Keepalives
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.Keepalives & quorate.member.Keepalives.$Shape} Keepalives
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Keepalives.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.Keepalives();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if (!(message.messages && message.messages.length))
                                message.messages = [];
                            message.messages.push(reader.bytes());
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Keepalives;
        })();

        member.Clusters = (function() {

            /**
             * Properties of a Clusters.
             * @typedef {Object} quorate.member.Clusters.$Properties
             * @property {number|null} [version] Clusters version
             * @property {number|Long|null} [lastGeneration] Clusters lastGeneration
             * @property {Array.<quorate.member.ClusterRecord.$Properties>|null} [clusters] Clusters clusters
             * @property {Array.<quorate.member.DeletedCluster.$Properties>|null} [deleted] Clusters deleted
             * @property {number|Long|null} [changes] Clusters changes
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Clusters.
             * @memberof quorate.member
             * @interface IClusters
             * @augments quorate.member.Clusters.$Properties
             * @deprecated Use quorate.member.Clusters.$Properties instead.
             */

            /**
             * Shape of a Clusters.
             * @typedef {quorate.member.Clusters.$Properties} quorate.member.Clusters.$Shape
             */

            /**
             * Constructs a new Clusters.
             * @memberof quorate.member
             * @classdesc Represents a Clusters.
             * @constructor
             * @param {quorate.member.Clusters.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Clusters = function (properties) {
                this.clusters = [];
                this.deleted = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Clusters version.
             * @member {number} version
             * @memberof quorate.member.Clusters
             * @instance
             */
            Clusters.prototype.version = 0;

            /**
             * Clusters lastGeneration.
             * @member {number|Long} lastGeneration
             * @memberof quorate.member.Clusters
             * @instance
             */
            Clusters.prototype.lastGeneration = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Clusters clusters.
             * @member {Array.<quorate.member.ClusterRecord.$Properties>} clusters
             * @memberof quorate.member.Clusters
             * @instance
             */
            Clusters.prototype.clusters = $util.emptyArray;

            /**
             * Clusters deleted.
             * @member {Array.<quorate.member.DeletedCluster.$Properties>} deleted
             * @memberof quorate.member.Clusters
             * @instance
             */
            Clusters.prototype.deleted = $util.emptyArray;

            /**
             * Clusters changes.
             * @member {number|Long} changes
             * @memberof quorate.member.Clusters
             * @instance
             */
            Clusters.prototype.changes = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified Clusters message. Does not implicitly {@link quorate.member.Clusters.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.Clusters
             * @static
             * @param {quorate.member.Clusters.$Properties} message Clusters message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Clusters.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.version != null && $Object.hasOwnProperty.call(message, "version") && message.version !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.version);
                if (message.lastGeneration != null && $Object.hasOwnProperty.call(message, "lastGeneration") && (typeof message.lastGeneration === "object" ? message.lastGeneration.low || message.lastGeneration.high : message.lastGeneration !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.lastGeneration);
                if (message.clusters != null && message.clusters.length)
                    for (let i = 0; i < message.clusters.length; ++i)
                        $root.quorate.member.ClusterRecord.encode(message.clusters[i], writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.deleted != null && message.deleted.length)
                    for (let i = 0; i < message.deleted.length; ++i)
                        $root.quorate.member.DeletedCluster.encode(message.deleted[i], writer.uint32(/* id 4, wireType 2 =*/34).fork(), _depth + 1).ldelim();
                if (message.changes != null && $Object.hasOwnProperty.call(message, "changes") && (typeof message.changes === "object" ? message.changes.low || message.changes.high : message.changes !== 0))
                    writer.uint32(/* id 160, wireType 0 =*/1280).uint64(message.changes);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Clusters message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.Clusters
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.Clusters & quorate.member.Clusters.$Shape} Clusters
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Clusters.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.Clusters();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.version = value;
                            else
                                delete message.version;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.lastGeneration = value;
                            else
                                delete message.lastGeneration;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if (!(message.clusters && message.clusters.length))
                                message.clusters = [];
                            message.clusters.push($root.quorate.member.ClusterRecord.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if (!(message.deleted && message.deleted.length))
                                message.deleted = [];
                            message.deleted.push($root.quorate.member.DeletedCluster.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 160: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.changes = value;
                            else
                                delete message.changes;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Clusters;
        })();

        member.ClusterRecord = (function() {

            /**
             * Properties of a ClusterRecord.
             * @typedef {Object} quorate.member.ClusterRecord.$Properties
             * @property {string|null} [name] ClusterRecord name
             * @property {number|Long|null} [generation] ClusterRecord generation
             * @property {number|Long|null} [id] ClusterRecord id
             * @property {boolean|null} [ready] ClusterRecord ready
             * @property {Array.<quorate.member.InitialMember.$Properties>|null} [initialMembers] ClusterRecord initialMembers
             * @property {boolean|null} [restored] ClusterRecord restored
             * @property {string|null} [jurisdiction] ClusterRecord jurisdiction
             * @property {number|null} [deploymentFormat] ClusterRecord deploymentFormat
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a ClusterRecord.
             * @memberof quorate.member
             * @interface IClusterRecord
             * @augments quorate.member.ClusterRecord.$Properties
             * @deprecated Use quorate.member.ClusterRecord.$Properties instead.
             */

            /**
             * Shape of a ClusterRecord.
             * @typedef {quorate.member.ClusterRecord.$Properties} quorate.member.ClusterRecord.$Shape
             */

            /**
             * Constructs a new ClusterRecord.
             * @memberof quorate.member
             * @classdesc Represents a ClusterRecord.
             * @constructor
             * @param {quorate.member.ClusterRecord.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const ClusterRecord = function (properties) {
                this.initialMembers = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * ClusterRecord name.
             * @member {string} name
             * @memberof quorate.member.ClusterRecord
             * @instance
             */
            ClusterRecord.prototype.name = "";

            /**
             * ClusterRecord generation.
             * @member {number|Long} generation
             * @memberof quorate.member.ClusterRecord
             * @instance
             */
            ClusterRecord.prototype.generation = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * ClusterRecord id.
             * @member {number|Long} id
             * @memberof quorate.member.ClusterRecord
             * @instance
             */
            ClusterRecord.prototype.id = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * ClusterRecord ready.
             * @member {boolean} ready
             * @memberof quorate.member.ClusterRecord
             * @instance
             */
            ClusterRecord.prototype.ready = false;

            /**
             * ClusterRecord initialMembers.
             * @member {Array.<quorate.member.InitialMember.$Properties>} initialMembers
             * @memberof quorate.member.ClusterRecord
             * @instance
             */
            ClusterRecord.prototype.initialMembers = $util.emptyArray;

            /**
             * ClusterRecord restored.
             * @member {boolean} restored
             * @memberof quorate.member.ClusterRecord
             * @instance
             */
            ClusterRecord.prototype.restored = false;

            /**
             * ClusterRecord jurisdiction.
             * @member {string} jurisdiction
             * @memberof quorate.member.ClusterRecord
             * @instance
             */
            ClusterRecord.prototype.jurisdiction = "";

            /**
             * ClusterRecord deploymentFormat.
             * @member {number} deploymentFormat
             * @memberof quorate.member.ClusterRecord
             * @instance
             */
            ClusterRecord.prototype.deploymentFormat = 0;

            /**
             * Encodes the specified ClusterRecord message. Does not implicitly {@link quorate.member.ClusterRecord.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.ClusterRecord
             * @static
             * @param {quorate.member.ClusterRecord.$Properties} message ClusterRecord message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            ClusterRecord.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.name != null && $Object.hasOwnProperty.call(message, "name") && message.name !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.name);
                if (message.generation != null && $Object.hasOwnProperty.call(message, "generation") && (typeof message.generation === "object" ? message.generation.low || message.generation.high : message.generation !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.generation);
                if (message.id != null && $Object.hasOwnProperty.call(message, "id") && (typeof message.id === "object" ? message.id.low || message.id.high : message.id !== 0))
                    writer.uint32(/* id 3, wireType 1 =*/25).fixed64(message.id);
                if (message.ready != null && $Object.hasOwnProperty.call(message, "ready") && message.ready !== false)
                    writer.uint32(/* id 4, wireType 0 =*/32).bool(message.ready);
                if (message.initialMembers != null && message.initialMembers.length)
                    for (let i = 0; i < message.initialMembers.length; ++i)
                        $root.quorate.member.InitialMember.encode(message.initialMembers[i], writer.uint32(/* id 5, wireType 2 =*/42).fork(), _depth + 1).ldelim();
                if (message.restored != null && $Object.hasOwnProperty.call(message, "restored") && message.restored !== false)
                    writer.uint32(/* id 6, wireType 0 =*/48).bool(message.restored);
                if (message.deploymentFormat != null && $Object.hasOwnProperty.call(message, "deploymentFormat") && message.deploymentFormat !== 0)
                    writer.uint32(/* id 120, wireType 0 =*/960).uint32(message.deploymentFormat);
                if (message.jurisdiction != null && $Object.hasOwnProperty.call(message, "jurisdiction") && message.jurisdiction !== "")
                    writer.uint32(/* id 150, wireType 2 =*/1202).string(message.jurisdiction);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a ClusterRecord message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.ClusterRecord
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.ClusterRecord & quorate.member.ClusterRecord.$Shape} ClusterRecord
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            ClusterRecord.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.ClusterRecord();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.name = value;
                            else
                                delete message.name;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.generation = value;
                            else
                                delete message.generation;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.id = value;
                            else
                                delete message.id;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.ready = value;
                            else
                                delete message.ready;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            if (!(message.initialMembers && message.initialMembers.length))
                                message.initialMembers = [];
                            message.initialMembers.push($root.quorate.member.InitialMember.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.restored = value;
                            else
                                delete message.restored;
                            continue;
                        }
                    case 150: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.jurisdiction = value;
                            else
                                delete message.jurisdiction;
                            continue;
                        }
                    case 120: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.deploymentFormat = value;
                            else
                                delete message.deploymentFormat;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return ClusterRecord;
        })();

        member.DeletedCluster = (function() {

            /**
             * Properties of a DeletedCluster.
             * @typedef {Object} quorate.member.DeletedCluster.$Properties
             * @property {string|null} [name] DeletedCluster name
             * @property {number|Long|null} [generation] DeletedCluster generation
             * @property {number|Long|null} [id] DeletedCluster id
             * @property {Array.<quorate.member.DeletedObject.$Properties>|null} [objects] DeletedCluster objects
             * @property {number|null} [attempts] DeletedCluster attempts
             * @property {number|Long|null} [next] DeletedCluster next
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a DeletedCluster.
             * @memberof quorate.member
             * @interface IDeletedCluster
             * @augments quorate.member.DeletedCluster.$Properties
             * @deprecated Use quorate.member.DeletedCluster.$Properties instead.
             */

            /**
             * Shape of a DeletedCluster.
             * @typedef {quorate.member.DeletedCluster.$Properties} quorate.member.DeletedCluster.$Shape
             */

            /**
             * Constructs a new DeletedCluster.
             * @memberof quorate.member
             * @classdesc Represents a DeletedCluster.
             * @constructor
             * @param {quorate.member.DeletedCluster.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const DeletedCluster = function (properties) {
                this.objects = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * DeletedCluster name.
             * @member {string} name
             * @memberof quorate.member.DeletedCluster
             * @instance
             */
            DeletedCluster.prototype.name = "";

            /**
             * DeletedCluster generation.
             * @member {number|Long} generation
             * @memberof quorate.member.DeletedCluster
             * @instance
             */
            DeletedCluster.prototype.generation = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * DeletedCluster id.
             * @member {number|Long} id
             * @memberof quorate.member.DeletedCluster
             * @instance
             */
            DeletedCluster.prototype.id = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * DeletedCluster objects.
             * @member {Array.<quorate.member.DeletedObject.$Properties>} objects
             * @memberof quorate.member.DeletedCluster
             * @instance
             */
            DeletedCluster.prototype.objects = $util.emptyArray;

            /**
             * DeletedCluster attempts.
             * @member {number} attempts
             * @memberof quorate.member.DeletedCluster
             * @instance
             */
            DeletedCluster.prototype.attempts = 0;

            /**
             * DeletedCluster next.
             * @member {number|Long} next
             * @memberof quorate.member.DeletedCluster
             * @instance
             */
            DeletedCluster.prototype.next = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified DeletedCluster message. Does not implicitly {@link quorate.member.DeletedCluster.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.DeletedCluster
             * @static
             * @param {quorate.member.DeletedCluster.$Properties} message DeletedCluster message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            DeletedCluster.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.name != null && $Object.hasOwnProperty.call(message, "name") && message.name !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.name);
                if (message.generation != null && $Object.hasOwnProperty.call(message, "generation") && (typeof message.generation === "object" ? message.generation.low || message.generation.high : message.generation !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.generation);
                if (message.id != null && $Object.hasOwnProperty.call(message, "id") && (typeof message.id === "object" ? message.id.low || message.id.high : message.id !== 0))
                    writer.uint32(/* id 3, wireType 1 =*/25).fixed64(message.id);
                if (message.objects != null && message.objects.length)
                    for (let i = 0; i < message.objects.length; ++i)
                        $root.quorate.member.DeletedObject.encode(message.objects[i], writer.uint32(/* id 4, wireType 2 =*/34).fork(), _depth + 1).ldelim();
                if (message.attempts != null && $Object.hasOwnProperty.call(message, "attempts") && message.attempts !== 0)
                    writer.uint32(/* id 5, wireType 0 =*/40).uint32(message.attempts);
                if (message.next != null && $Object.hasOwnProperty.call(message, "next") && (typeof message.next === "object" ? message.next.low || message.next.high : message.next !== 0))
                    writer.uint32(/* id 6, wireType 0 =*/48).uint64(message.next);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a DeletedCluster message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.DeletedCluster
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.DeletedCluster & quorate.member.DeletedCluster.$Shape} DeletedCluster
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            DeletedCluster.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.DeletedCluster();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.name = value;
                            else
                                delete message.name;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.generation = value;
                            else
                                delete message.generation;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.id = value;
                            else
                                delete message.id;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if (!(message.objects && message.objects.length))
                                message.objects = [];
                            message.objects.push($root.quorate.member.DeletedObject.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.attempts = value;
                            else
                                delete message.attempts;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.next = value;
                            else
                                delete message.next;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return DeletedCluster;
        })();

        member.DeletedObject = (function() {

            /**
             * Properties of a DeletedObject.
             * @typedef {Object} quorate.member.DeletedObject.$Properties
             * @property {string|null} [object] DeletedObject object
             * @property {boolean|null} [wiped] DeletedObject wiped
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a DeletedObject.
             * @memberof quorate.member
             * @interface IDeletedObject
             * @augments quorate.member.DeletedObject.$Properties
             * @deprecated Use quorate.member.DeletedObject.$Properties instead.
             */

            /**
             * Shape of a DeletedObject.
             * @typedef {quorate.member.DeletedObject.$Properties} quorate.member.DeletedObject.$Shape
             */

            /**
             * Constructs a new DeletedObject.
             * @memberof quorate.member
             * @classdesc Represents a DeletedObject.
             * @constructor
             * @param {quorate.member.DeletedObject.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const DeletedObject = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * DeletedObject object.
             * @member {string} object
             * @memberof quorate.member.DeletedObject
             * @instance
             */
            DeletedObject.prototype.object = "";

            /**
             * DeletedObject wiped.
             * @member {boolean} wiped
             * @memberof quorate.member.DeletedObject
             * @instance
             */
            DeletedObject.prototype.wiped = false;

            /**
             * Encodes the specified DeletedObject message. Does not implicitly {@link quorate.member.DeletedObject.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.DeletedObject
             * @static
             * @param {quorate.member.DeletedObject.$Properties} message DeletedObject message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            DeletedObject.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.object != null && $Object.hasOwnProperty.call(message, "object") && message.object !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.object);
                if (message.wiped != null && $Object.hasOwnProperty.call(message, "wiped") && message.wiped !== false)
                    writer.uint32(/* id 2, wireType 0 =*/16).bool(message.wiped);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a DeletedObject message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.DeletedObject
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.DeletedObject & quorate.member.DeletedObject.$Shape} DeletedObject
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            DeletedObject.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.DeletedObject();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.object = value;
                            else
                                delete message.object;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.wiped = value;
                            else
                                delete message.wiped;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return DeletedObject;
        })();

        member.ClusterChange = (function() {

            /**
             * Properties of a ClusterChange.
             * @typedef {Object} quorate.member.ClusterChange.$Properties
             * @property {quorate.member.ClusterRecord.$Properties|null} [create] ClusterChange create
             * @property {number|Long|null} [ready] ClusterChange ready
             * @property {string|null} [remove] ClusterChange remove
             * @property {quorate.member.DeletionRound.$Properties|null} [deletionRound] ClusterChange deletionRound
             * @property {quorate.member.Clusters.$Properties|null} [inherit] ClusterChange inherit
             * @property {"create"|"ready"|"remove"|"deletionRound"|"inherit"} [change] ClusterChange change
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a ClusterChange.
             * @memberof quorate.member
             * @interface IClusterChange
             * @augments quorate.member.ClusterChange.$Properties
             * @deprecated Use quorate.member.ClusterChange.$Properties instead.
             */

            /**
             * Narrowed shape of a ClusterChange.
             * @typedef {{
             *   create?: quorate.member.ClusterRecord.$Shape|null;
             *   ready?: number|Long|null;
             *   remove?: string|null;
             *   deletionRound?: quorate.member.DeletionRound.$Shape|null;
             *   inherit?: quorate.member.Clusters.$Shape|null;
             *   $unknowns?: Array.<Uint8Array>;
             * } & (
             *   ({ change?: undefined; create?: null; ready?: null; remove?: null; deletionRound?: null; inherit?: null }|{ change?: "create"; create: quorate.member.ClusterRecord.$Shape; ready?: null; remove?: null; deletionRound?: null; inherit?: null }|{ change?: "ready"; create?: null; ready: number|Long; remove?: null; deletionRound?: null; inherit?: null }|{ change?: "remove"; create?: null; ready?: null; remove: string; deletionRound?: null; inherit?: null }|{ change?: "deletionRound"; create?: null; ready?: null; remove?: null; deletionRound: quorate.member.DeletionRound.$Shape; inherit?: null }|{ change?: "inherit"; create?: null; ready?: null; remove?: null; deletionRound?: null; inherit: quorate.member.Clusters.$Shape })
             * )} quorate.member.ClusterChange.$Shape
             */

            /**
             * Constructs a new ClusterChange.
             * @memberof quorate.member
             * @classdesc Represents a ClusterChange.
             * @constructor
             * @param {quorate.member.ClusterChange.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const ClusterChange = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * ClusterChange create.
             * @member {quorate.member.ClusterRecord.$Properties|null|undefined} create
             * @memberof quorate.member.ClusterChange
             * @instance
             */
            ClusterChange.prototype.create = null;

            /**
             * ClusterChange ready.
             * @member {number|Long|null|undefined} ready
             * @memberof quorate.member.ClusterChange
             * @instance
             */
            ClusterChange.prototype.ready = null;

            /**
             * ClusterChange remove.
             * @member {string|null|undefined} remove
             * @memberof quorate.member.ClusterChange
             * @instance
             */
            ClusterChange.prototype.remove = null;

            /**
             * ClusterChange deletionRound.
             * @member {quorate.member.DeletionRound.$Properties|null|undefined} deletionRound
             * @memberof quorate.member.ClusterChange
             * @instance
             */
            ClusterChange.prototype.deletionRound = null;

            /**
             * ClusterChange inherit.
             * @member {quorate.member.Clusters.$Properties|null|undefined} inherit
             * @memberof quorate.member.ClusterChange
             * @instance
             */
            ClusterChange.prototype.inherit = null;

            // OneOf field names bound to virtual getters and setters
            let $oneOfFields;

            /**
             * ClusterChange change.
             * @member {"create"|"ready"|"remove"|"deletionRound"|"inherit"|undefined} change
             * @memberof quorate.member.ClusterChange
             * @instance
             */
            $Object.defineProperty(ClusterChange.prototype, "change", {
                get: $util.oneOfGetter($oneOfFields = ["create", "ready", "remove", "deletionRound", "inherit"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            /**
             * Encodes the specified ClusterChange message. Does not implicitly {@link quorate.member.ClusterChange.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.ClusterChange
             * @static
             * @param {quorate.member.ClusterChange.$Properties} message ClusterChange message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            ClusterChange.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.create != null && $Object.hasOwnProperty.call(message, "create"))
                    $root.quorate.member.ClusterRecord.encode(message.create, writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                if (message.ready != null && $Object.hasOwnProperty.call(message, "ready"))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.ready);
                if (message.remove != null && $Object.hasOwnProperty.call(message, "remove"))
                    writer.uint32(/* id 3, wireType 2 =*/26).string(message.remove);
                if (message.deletionRound != null && $Object.hasOwnProperty.call(message, "deletionRound"))
                    $root.quorate.member.DeletionRound.encode(message.deletionRound, writer.uint32(/* id 4, wireType 2 =*/34).fork(), _depth + 1).ldelim();
                if (message.inherit != null && $Object.hasOwnProperty.call(message, "inherit"))
                    $root.quorate.member.Clusters.encode(message.inherit, writer.uint32(/* id 160, wireType 2 =*/1282).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a ClusterChange message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.ClusterChange
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.ClusterChange & quorate.member.ClusterChange.$Shape} ClusterChange
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            ClusterChange.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.ClusterChange();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            message.create = $root.quorate.member.ClusterRecord.decode(reader, reader.size(), $undefined, _depth + 1, message.create);
                            message.change = "create";
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            message.ready = reader.uint64();
                            message.change = "ready";
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            message.remove = reader.stringVerify();
                            message.change = "remove";
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            message.deletionRound = $root.quorate.member.DeletionRound.decode(reader, reader.size(), $undefined, _depth + 1, message.deletionRound);
                            message.change = "deletionRound";
                            continue;
                        }
                    case 160: {
                            if (wireType !== 2)
                                break;
                            message.inherit = $root.quorate.member.Clusters.decode(reader, reader.size(), $undefined, _depth + 1, message.inherit);
                            message.change = "inherit";
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return ClusterChange;
        })();

        member.DeletionRound = (function() {

            /**
             * Properties of a DeletionRound.
             * @typedef {Object} quorate.member.DeletionRound.$Properties
             * @property {number|Long|null} [generation] DeletionRound generation
             * @property {Array.<string>|null} [wiped] DeletionRound wiped
             * @property {Array.<string>|null} [found] DeletionRound found
             * @property {number|null} [attempts] DeletionRound attempts
             * @property {number|Long|null} [next] DeletionRound next
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a DeletionRound.
             * @memberof quorate.member
             * @interface IDeletionRound
             * @augments quorate.member.DeletionRound.$Properties
             * @deprecated Use quorate.member.DeletionRound.$Properties instead.
             */

            /**
             * Shape of a DeletionRound.
             * @typedef {quorate.member.DeletionRound.$Properties} quorate.member.DeletionRound.$Shape
             */

            /**
             * Constructs a new DeletionRound.
             * @memberof quorate.member
             * @classdesc Represents a DeletionRound.
             * @constructor
             * @param {quorate.member.DeletionRound.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const DeletionRound = function (properties) {
                this.wiped = [];
                this.found = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * DeletionRound generation.
             * @member {number|Long} generation
             * @memberof quorate.member.DeletionRound
             * @instance
             */
            DeletionRound.prototype.generation = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * DeletionRound wiped.
             * @member {Array.<string>} wiped
             * @memberof quorate.member.DeletionRound
             * @instance
             */
            DeletionRound.prototype.wiped = $util.emptyArray;

            /**
             * DeletionRound found.
             * @member {Array.<string>} found
             * @memberof quorate.member.DeletionRound
             * @instance
             */
            DeletionRound.prototype.found = $util.emptyArray;

            /**
             * DeletionRound attempts.
             * @member {number} attempts
             * @memberof quorate.member.DeletionRound
             * @instance
             */
            DeletionRound.prototype.attempts = 0;

            /**
             * DeletionRound next.
             * @member {number|Long} next
             * @memberof quorate.member.DeletionRound
             * @instance
             */
            DeletionRound.prototype.next = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified DeletionRound message. Does not implicitly {@link quorate.member.DeletionRound.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.DeletionRound
             * @static
             * @param {quorate.member.DeletionRound.$Properties} message DeletionRound message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            DeletionRound.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.generation != null && $Object.hasOwnProperty.call(message, "generation") && (typeof message.generation === "object" ? message.generation.low || message.generation.high : message.generation !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.generation);
                if (message.wiped != null && message.wiped.length)
                    for (let i = 0; i < message.wiped.length; ++i)
                        writer.uint32(/* id 2, wireType 2 =*/18).string(message.wiped[i]);
                if (message.found != null && message.found.length)
                    for (let i = 0; i < message.found.length; ++i)
                        writer.uint32(/* id 3, wireType 2 =*/26).string(message.found[i]);
                if (message.attempts != null && $Object.hasOwnProperty.call(message, "attempts") && message.attempts !== 0)
                    writer.uint32(/* id 4, wireType 0 =*/32).uint32(message.attempts);
                if (message.next != null && $Object.hasOwnProperty.call(message, "next") && (typeof message.next === "object" ? message.next.low || message.next.high : message.next !== 0))
                    writer.uint32(/* id 5, wireType 0 =*/40).uint64(message.next);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a DeletionRound message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.DeletionRound
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.DeletionRound & quorate.member.DeletionRound.$Shape} DeletionRound
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            DeletionRound.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.DeletionRound();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.generation = value;
                            else
                                delete message.generation;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if (!(message.wiped && message.wiped.length))
                                message.wiped = [];
                            message.wiped.push(reader.stringVerify());
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if (!(message.found && message.found.length))
                                message.found = [];
                            message.found.push(reader.stringVerify());
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.attempts = value;
                            else
                                delete message.attempts;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.next = value;
                            else
                                delete message.next;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return DeletionRound;
        })();

        member.Wipe = (function() {

            /**
             * Properties of a Wipe.
             * @typedef {Object} quorate.member.Wipe.$Properties
             * @property {string|null} [clusterName] Wipe clusterName
             * @property {number|Long|null} [cluster] Wipe cluster
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Wipe.
             * @memberof quorate.member
             * @interface IWipe
             * @augments quorate.member.Wipe.$Properties
             * @deprecated Use quorate.member.Wipe.$Properties instead.
             */

            /**
             * Shape of a Wipe.
             * @typedef {quorate.member.Wipe.$Properties} quorate.member.Wipe.$Shape
             */

            /**
             * Constructs a new Wipe.
             * @memberof quorate.member
             * @classdesc Represents a Wipe.
             * @constructor
             * @param {quorate.member.Wipe.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Wipe = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Wipe clusterName.
             * @member {string} clusterName
             * @memberof quorate.member.Wipe
             * @instance
             */
            Wipe.prototype.clusterName = "";

            /**
             * Wipe cluster.
             * @member {number|Long} cluster
             * @memberof quorate.member.Wipe
             * @instance
             */
            Wipe.prototype.cluster = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified Wipe message. Does not implicitly {@link quorate.member.Wipe.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.Wipe
             * @static
             * @param {quorate.member.Wipe.$Properties} message Wipe message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Wipe.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.clusterName != null && $Object.hasOwnProperty.call(message, "clusterName") && message.clusterName !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.clusterName);
                if (message.cluster != null && $Object.hasOwnProperty.call(message, "cluster") && (typeof message.cluster === "object" ? message.cluster.low || message.cluster.high : message.cluster !== 0))
                    writer.uint32(/* id 2, wireType 1 =*/17).fixed64(message.cluster);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Wipe message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.Wipe
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.Wipe & quorate.member.Wipe.$Shape} Wipe
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Wipe.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.Wipe();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.clusterName = value;
                            else
                                delete message.clusterName;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.cluster = value;
                            else
                                delete message.cluster;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Wipe;
        })();

        member.RecoverRequest = (function() {

            /**
             * Properties of a RecoverRequest.
             * @typedef {Object} quorate.member.RecoverRequest.$Properties
             * @property {boolean|null} [force] RecoverRequest force
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a RecoverRequest.
             * @memberof quorate.member
             * @interface IRecoverRequest
             * @augments quorate.member.RecoverRequest.$Properties
             * @deprecated Use quorate.member.RecoverRequest.$Properties instead.
             */

            /**
             * Shape of a RecoverRequest.
             * @typedef {quorate.member.RecoverRequest.$Properties} quorate.member.RecoverRequest.$Shape
             */

            /**
             * Constructs a new RecoverRequest.
             * @memberof quorate.member
             * @classdesc Represents a RecoverRequest.
             * @constructor
             * @param {quorate.member.RecoverRequest.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const RecoverRequest = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * RecoverRequest force.
             * @member {boolean} force
             * @memberof quorate.member.RecoverRequest
             * @instance
             */
            RecoverRequest.prototype.force = false;

            /**
             * Encodes the specified RecoverRequest message. Does not implicitly {@link quorate.member.RecoverRequest.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.RecoverRequest
             * @static
             * @param {quorate.member.RecoverRequest.$Properties} message RecoverRequest message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            RecoverRequest.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.force != null && $Object.hasOwnProperty.call(message, "force") && message.force !== false)
                    writer.uint32(/* id 1, wireType 0 =*/8).bool(message.force);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a RecoverRequest message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.RecoverRequest
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.RecoverRequest & quorate.member.RecoverRequest.$Shape} RecoverRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            RecoverRequest.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.RecoverRequest();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.force = value;
                            else
                                delete message.force;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return RecoverRequest;
        })();

        member.Recovered = (function() {

            /**
             * Properties of a Recovered.
             * @typedef {Object} quorate.member.Recovered.$Properties
             * @property {number|Long|null} [cluster] Recovered cluster
             * @property {number|Long|null} [member] Recovered member
             * @property {number|Long|null} [revision] Recovered revision
             * @property {number|Long|null} [unconfirmedEntries] Recovered unconfirmedEntries
             * @property {Array.<string>|null} [lost] Recovered lost
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Recovered.
             * @memberof quorate.member
             * @interface IRecovered
             * @augments quorate.member.Recovered.$Properties
             * @deprecated Use quorate.member.Recovered.$Properties instead.
             */

            /**
             * Shape of a Recovered.
             * @typedef {quorate.member.Recovered.$Properties} quorate.member.Recovered.$Shape
             */

            /**
             * Constructs a new Recovered.
             * @memberof quorate.member
             * @classdesc Represents a Recovered.
             * @constructor
             * @param {quorate.member.Recovered.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Recovered = function (properties) {
                this.lost = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Recovered cluster.
             * @member {number|Long} cluster
             * @memberof quorate.member.Recovered
             * @instance
             */
            Recovered.prototype.cluster = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Recovered member.
             * @member {number|Long} member
             * @memberof quorate.member.Recovered
             * @instance
             */
            Recovered.prototype.member = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Recovered revision.
             * @member {number|Long} revision
             * @memberof quorate.member.Recovered
             * @instance
             */
            Recovered.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Recovered unconfirmedEntries.
             * @member {number|Long} unconfirmedEntries
             * @memberof quorate.member.Recovered
             * @instance
             */
            Recovered.prototype.unconfirmedEntries = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Recovered lost.
             * @member {Array.<string>} lost
             * @memberof quorate.member.Recovered
             * @instance
             */
            Recovered.prototype.lost = $util.emptyArray;

            /**
             * Encodes the specified Recovered message. Does not implicitly {@link quorate.member.Recovered.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.Recovered
             * @static
             * @param {quorate.member.Recovered.$Properties} message Recovered message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Recovered.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.cluster != null && $Object.hasOwnProperty.call(message, "cluster") && (typeof message.cluster === "object" ? message.cluster.low || message.cluster.high : message.cluster !== 0))
                    writer.uint32(/* id 1, wireType 1 =*/9).fixed64(message.cluster);
                if (message.member != null && $Object.hasOwnProperty.call(message, "member") && (typeof message.member === "object" ? message.member.low || message.member.high : message.member !== 0))
                    writer.uint32(/* id 2, wireType 1 =*/17).fixed64(message.member);
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.revision);
                if (message.unconfirmedEntries != null && $Object.hasOwnProperty.call(message, "unconfirmedEntries") && (typeof message.unconfirmedEntries === "object" ? message.unconfirmedEntries.low || message.unconfirmedEntries.high : message.unconfirmedEntries !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.unconfirmedEntries);
                if (message.lost != null && message.lost.length)
                    for (let i = 0; i < message.lost.length; ++i)
                        writer.uint32(/* id 5, wireType 2 =*/42).string(message.lost[i]);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Recovered message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.Recovered
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.Recovered & quorate.member.Recovered.$Shape} Recovered
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Recovered.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.Recovered();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.cluster = value;
                            else
                                delete message.cluster;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.member = value;
                            else
                                delete message.member;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.revision = value;
                            else
                                delete message.revision;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.unconfirmedEntries = value;
                            else
                                delete message.unconfirmedEntries;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            if (!(message.lost && message.lost.length))
                                message.lost = [];
                            message.lost.push(reader.stringVerify());
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Recovered;
        })();

        member.MemberAddresses = (function() {

            /**
             * Properties of a MemberAddresses.
             * @typedef {Object} quorate.member.MemberAddresses.$Properties
             * @property {number|Long|null} [version] MemberAddresses version
             * @property {Array.<quorate.member.Member.$Properties>|null} [members] MemberAddresses members
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a MemberAddresses.
             * @memberof quorate.member
             * @interface IMemberAddresses
             * @augments quorate.member.MemberAddresses.$Properties
             * @deprecated Use quorate.member.MemberAddresses.$Properties instead.
             */

            /**
             * Shape of a MemberAddresses.
             * @typedef {quorate.member.MemberAddresses.$Properties} quorate.member.MemberAddresses.$Shape
             */

            /**
             * Constructs a new MemberAddresses.
             * @memberof quorate.member
             * @classdesc Represents a MemberAddresses.
             * @constructor
             * @param {quorate.member.MemberAddresses.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const MemberAddresses = function (properties) {
                this.members = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * MemberAddresses version.
             * @member {number|Long} version
             * @memberof quorate.member.MemberAddresses
             * @instance
             */
            MemberAddresses.prototype.version = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * MemberAddresses members.
             * @member {Array.<quorate.member.Member.$Properties>} members
             * @memberof quorate.member.MemberAddresses
             * @instance
             */
            MemberAddresses.prototype.members = $util.emptyArray;

            /**
             * Encodes the specified MemberAddresses message. Does not implicitly {@link quorate.member.MemberAddresses.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.MemberAddresses
             * @static
             * @param {quorate.member.MemberAddresses.$Properties} message MemberAddresses message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            MemberAddresses.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.version != null && $Object.hasOwnProperty.call(message, "version") && (typeof message.version === "object" ? message.version.low || message.version.high : message.version !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.version);
                if (message.members != null && message.members.length)
                    for (let i = 0; i < message.members.length; ++i)
                        $root.quorate.member.Member.encode(message.members[i], writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a MemberAddresses message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.MemberAddresses
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.MemberAddresses & quorate.member.MemberAddresses.$Shape} MemberAddresses
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            MemberAddresses.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.MemberAddresses();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.version = value;
                            else
                                delete message.version;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if (!(message.members && message.members.length))
                                message.members = [];
                            message.members.push($root.quorate.member.Member.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return MemberAddresses;
        })();

        member.RemovedMember = (function() {

            /**
             * Properties of a RemovedMember.
             * @typedef {Object} quorate.member.RemovedMember.$Properties
             * @property {number|null} [version] RemovedMember version
             * @property {string|null} [clusterName] RemovedMember clusterName
             * @property {number|Long|null} [cluster] RemovedMember cluster
             * @property {number|Long|null} [id] RemovedMember id
             * @property {quorate.member.MemberAddresses.$Properties|null} [addresses] RemovedMember addresses
             * @property {number|Long|null} [index] RemovedMember index
             * @property {number|Long|null} [term] RemovedMember term
             * @property {boolean|null} [deleted] RemovedMember deleted
             * @property {number|Long|null} [origin] RemovedMember origin
             * @property {string|null} [pinnedTo] RemovedMember pinnedTo
             * @property {quorate.member.Remains.$Properties|null} [remains] RemovedMember remains
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a RemovedMember.
             * @memberof quorate.member
             * @interface IRemovedMember
             * @augments quorate.member.RemovedMember.$Properties
             * @deprecated Use quorate.member.RemovedMember.$Properties instead.
             */

            /**
             * Shape of a RemovedMember.
             * @typedef {quorate.member.RemovedMember.$Properties} quorate.member.RemovedMember.$Shape
             */

            /**
             * Constructs a new RemovedMember.
             * @memberof quorate.member
             * @classdesc Represents a RemovedMember.
             * @constructor
             * @param {quorate.member.RemovedMember.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const RemovedMember = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * RemovedMember version.
             * @member {number} version
             * @memberof quorate.member.RemovedMember
             * @instance
             */
            RemovedMember.prototype.version = 0;

            /**
             * RemovedMember clusterName.
             * @member {string} clusterName
             * @memberof quorate.member.RemovedMember
             * @instance
             */
            RemovedMember.prototype.clusterName = "";

            /**
             * RemovedMember cluster.
             * @member {number|Long} cluster
             * @memberof quorate.member.RemovedMember
             * @instance
             */
            RemovedMember.prototype.cluster = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RemovedMember id.
             * @member {number|Long} id
             * @memberof quorate.member.RemovedMember
             * @instance
             */
            RemovedMember.prototype.id = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RemovedMember addresses.
             * @member {quorate.member.MemberAddresses.$Properties|null|undefined} addresses
             * @memberof quorate.member.RemovedMember
             * @instance
             */
            RemovedMember.prototype.addresses = null;

            /**
             * RemovedMember index.
             * @member {number|Long} index
             * @memberof quorate.member.RemovedMember
             * @instance
             */
            RemovedMember.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RemovedMember term.
             * @member {number|Long} term
             * @memberof quorate.member.RemovedMember
             * @instance
             */
            RemovedMember.prototype.term = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RemovedMember deleted.
             * @member {boolean} deleted
             * @memberof quorate.member.RemovedMember
             * @instance
             */
            RemovedMember.prototype.deleted = false;

            /**
             * RemovedMember origin.
             * @member {number|Long} origin
             * @memberof quorate.member.RemovedMember
             * @instance
             */
            RemovedMember.prototype.origin = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RemovedMember pinnedTo.
             * @member {string} pinnedTo
             * @memberof quorate.member.RemovedMember
             * @instance
             */
            RemovedMember.prototype.pinnedTo = "";

            /**
             * RemovedMember remains.
             * @member {quorate.member.Remains.$Properties|null|undefined} remains
             * @memberof quorate.member.RemovedMember
             * @instance
             */
            RemovedMember.prototype.remains = null;

            /**
             * Encodes the specified RemovedMember message. Does not implicitly {@link quorate.member.RemovedMember.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.RemovedMember
             * @static
             * @param {quorate.member.RemovedMember.$Properties} message RemovedMember message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            RemovedMember.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.version != null && $Object.hasOwnProperty.call(message, "version") && message.version !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.version);
                if (message.clusterName != null && $Object.hasOwnProperty.call(message, "clusterName") && message.clusterName !== "")
                    writer.uint32(/* id 2, wireType 2 =*/18).string(message.clusterName);
                if (message.cluster != null && $Object.hasOwnProperty.call(message, "cluster") && (typeof message.cluster === "object" ? message.cluster.low || message.cluster.high : message.cluster !== 0))
                    writer.uint32(/* id 3, wireType 1 =*/25).fixed64(message.cluster);
                if (message.id != null && $Object.hasOwnProperty.call(message, "id") && (typeof message.id === "object" ? message.id.low || message.id.high : message.id !== 0))
                    writer.uint32(/* id 4, wireType 1 =*/33).fixed64(message.id);
                if (message.addresses != null && $Object.hasOwnProperty.call(message, "addresses"))
                    $root.quorate.member.MemberAddresses.encode(message.addresses, writer.uint32(/* id 5, wireType 2 =*/42).fork(), _depth + 1).ldelim();
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 6, wireType 0 =*/48).uint64(message.index);
                if (message.term != null && $Object.hasOwnProperty.call(message, "term") && (typeof message.term === "object" ? message.term.low || message.term.high : message.term !== 0))
                    writer.uint32(/* id 7, wireType 0 =*/56).uint64(message.term);
                if (message.deleted != null && $Object.hasOwnProperty.call(message, "deleted") && message.deleted !== false)
                    writer.uint32(/* id 50, wireType 0 =*/400).bool(message.deleted);
                if (message.origin != null && $Object.hasOwnProperty.call(message, "origin") && (typeof message.origin === "object" ? message.origin.low || message.origin.high : message.origin !== 0))
                    writer.uint32(/* id 51, wireType 1 =*/409).fixed64(message.origin);
                if (message.pinnedTo != null && $Object.hasOwnProperty.call(message, "pinnedTo") && message.pinnedTo !== "")
                    writer.uint32(/* id 150, wireType 2 =*/1202).string(message.pinnedTo);
                if (message.remains != null && $Object.hasOwnProperty.call(message, "remains"))
                    $root.quorate.member.Remains.encode(message.remains, writer.uint32(/* id 160, wireType 2 =*/1282).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a RemovedMember message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.RemovedMember
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.RemovedMember & quorate.member.RemovedMember.$Shape} RemovedMember
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            RemovedMember.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.RemovedMember();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.version = value;
                            else
                                delete message.version;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.clusterName = value;
                            else
                                delete message.clusterName;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.cluster = value;
                            else
                                delete message.cluster;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.id = value;
                            else
                                delete message.id;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            message.addresses = $root.quorate.member.MemberAddresses.decode(reader, reader.size(), $undefined, _depth + 1, message.addresses);
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.index = value;
                            else
                                delete message.index;
                            continue;
                        }
                    case 7: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.term = value;
                            else
                                delete message.term;
                            continue;
                        }
                    case 50: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.deleted = value;
                            else
                                delete message.deleted;
                            continue;
                        }
                    case 51: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.origin = value;
                            else
                                delete message.origin;
                            continue;
                        }
                    case 150: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.pinnedTo = value;
                            else
                                delete message.pinnedTo;
                            continue;
                        }
                    case 160: {
                            if (wireType !== 2)
                                break;
                            message.remains = $root.quorate.member.Remains.decode(reader, reader.size(), $undefined, _depth + 1, message.remains);
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return RemovedMember;
        })();

        member.ReplaceStep = (function() {

            /**
             * Properties of a ReplaceStep.
             * @typedef {Object} quorate.member.ReplaceStep.$Properties
             * @property {quorate.member.ReplaceStep.Kind|null} [kind] ReplaceStep kind
             * @property {number|null} [generation] ReplaceStep generation
             * @property {number|null} [base] ReplaceStep base
             * @property {number|Long|null} [origin] ReplaceStep origin
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a ReplaceStep.
             * @memberof quorate.member
             * @interface IReplaceStep
             * @augments quorate.member.ReplaceStep.$Properties
             * @deprecated Use quorate.member.ReplaceStep.$Properties instead.
             */

            /**
             * Shape of a ReplaceStep.
             * @typedef {quorate.member.ReplaceStep.$Properties} quorate.member.ReplaceStep.$Shape
             */

            /**
             * Constructs a new ReplaceStep.
             * @memberof quorate.member
             * @classdesc Represents a ReplaceStep.
             * @constructor
             * @param {quorate.member.ReplaceStep.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const ReplaceStep = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * ReplaceStep kind.
             * @member {quorate.member.ReplaceStep.Kind} kind
             * @memberof quorate.member.ReplaceStep
             * @instance
             */
            ReplaceStep.prototype.kind = 0;

            /**
             * ReplaceStep generation.
             * @member {number} generation
             * @memberof quorate.member.ReplaceStep
             * @instance
             */
            ReplaceStep.prototype.generation = 0;

            /**
             * ReplaceStep base.
             * @member {number} base
             * @memberof quorate.member.ReplaceStep
             * @instance
             */
            ReplaceStep.prototype.base = 0;

            /**
             * ReplaceStep origin.
             * @member {number|Long} origin
             * @memberof quorate.member.ReplaceStep
             * @instance
             */
            ReplaceStep.prototype.origin = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified ReplaceStep message. Does not implicitly {@link quorate.member.ReplaceStep.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.ReplaceStep
             * @static
             * @param {quorate.member.ReplaceStep.$Properties} message ReplaceStep message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            ReplaceStep.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.kind != null && $Object.hasOwnProperty.call(message, "kind") && message.kind !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).int32(message.kind);
                if (message.generation != null && $Object.hasOwnProperty.call(message, "generation") && message.generation !== 0)
                    writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.generation);
                if (message.base != null && $Object.hasOwnProperty.call(message, "base") && message.base !== 0)
                    writer.uint32(/* id 3, wireType 0 =*/24).uint32(message.base);
                if (message.origin != null && $Object.hasOwnProperty.call(message, "origin") && (typeof message.origin === "object" ? message.origin.low || message.origin.high : message.origin !== 0))
                    writer.uint32(/* id 4, wireType 1 =*/33).fixed64(message.origin);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a ReplaceStep message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.ReplaceStep
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.ReplaceStep & quorate.member.ReplaceStep.$Shape} ReplaceStep
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            ReplaceStep.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.ReplaceStep();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.int32())
                                message.kind = value;
                            else
                                delete message.kind;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.generation = value;
                            else
                                delete message.generation;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.base = value;
                            else
                                delete message.base;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.origin = value;
                            else
                                delete message.origin;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            /**
             * Kind enum.
             * @name quorate.member.ReplaceStep.Kind
             * @enum {number}
             * @property {number} INSPECT=0 INSPECT value
             * @property {number} RETIRE=1 RETIRE value
             * @property {number} CLAIM=2 CLAIM value
             * @property {number} COMMIT=3 COMMIT value
             */
            ReplaceStep.Kind = (function() {
                const valuesById = $Object.create(null), values = $Object.create(valuesById);
                values[valuesById[0] = "INSPECT"] = 0;
                values[valuesById[1] = "RETIRE"] = 1;
                values[valuesById[2] = "CLAIM"] = 2;
                values[valuesById[3] = "COMMIT"] = 3;
                return values;
            })();

            return ReplaceStep;
        })();

        member.Remains = (function() {

            /**
             * Properties of a Remains.
             * @typedef {Object} quorate.member.Remains.$Properties
             * @property {quorate.member.MemberAddresses.$Properties|null} [addresses] Remains addresses
             * @property {Array.<quorate.member.Member.$Properties>|null} [formerMembers] Remains formerMembers
             * @property {number|Long|null} [origin] Remains origin
             * @property {quorate.member.Clusters.$Properties|null} [clusters] Remains clusters
             * @property {number|null} [format] Remains format
             * @property {boolean|null} [authDisabled] Remains authDisabled
             * @property {number|null} [successor] Remains successor
             * @property {number|null} [lastClaimed] Remains lastClaimed
             * @property {number|null} [lastDecided] Remains lastDecided
             * @property {number|null} [cacheLifetimeMs] Remains cacheLifetimeMs
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Remains.
             * @memberof quorate.member
             * @interface IRemains
             * @augments quorate.member.Remains.$Properties
             * @deprecated Use quorate.member.Remains.$Properties instead.
             */

            /**
             * Shape of a Remains.
             * @typedef {quorate.member.Remains.$Properties} quorate.member.Remains.$Shape
             */

            /**
             * Constructs a new Remains.
             * @memberof quorate.member
             * @classdesc Represents a Remains.
             * @constructor
             * @param {quorate.member.Remains.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Remains = function (properties) {
                this.formerMembers = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Remains addresses.
             * @member {quorate.member.MemberAddresses.$Properties|null|undefined} addresses
             * @memberof quorate.member.Remains
             * @instance
             */
            Remains.prototype.addresses = null;

            /**
             * Remains formerMembers.
             * @member {Array.<quorate.member.Member.$Properties>} formerMembers
             * @memberof quorate.member.Remains
             * @instance
             */
            Remains.prototype.formerMembers = $util.emptyArray;

            /**
             * Remains origin.
             * @member {number|Long} origin
             * @memberof quorate.member.Remains
             * @instance
             */
            Remains.prototype.origin = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Remains clusters.
             * @member {quorate.member.Clusters.$Properties|null|undefined} clusters
             * @memberof quorate.member.Remains
             * @instance
             */
            Remains.prototype.clusters = null;

            /**
             * Remains format.
             * @member {number} format
             * @memberof quorate.member.Remains
             * @instance
             */
            Remains.prototype.format = 0;

            /**
             * Remains authDisabled.
             * @member {boolean} authDisabled
             * @memberof quorate.member.Remains
             * @instance
             */
            Remains.prototype.authDisabled = false;

            /**
             * Remains successor.
             * @member {number} successor
             * @memberof quorate.member.Remains
             * @instance
             */
            Remains.prototype.successor = 0;

            /**
             * Remains lastClaimed.
             * @member {number} lastClaimed
             * @memberof quorate.member.Remains
             * @instance
             */
            Remains.prototype.lastClaimed = 0;

            /**
             * Remains lastDecided.
             * @member {number} lastDecided
             * @memberof quorate.member.Remains
             * @instance
             */
            Remains.prototype.lastDecided = 0;

            /**
             * Remains cacheLifetimeMs.
             * @member {number|null|undefined} cacheLifetimeMs
             * @memberof quorate.member.Remains
             * @instance
             */
            Remains.prototype.cacheLifetimeMs = null;

            // OneOf field names bound to virtual getters and setters
            let $oneOfFields;

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(Remains.prototype, "_cacheLifetimeMs", {
                get: $util.oneOfGetter($oneOfFields = ["cacheLifetimeMs"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            /**
             * Encodes the specified Remains message. Does not implicitly {@link quorate.member.Remains.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.Remains
             * @static
             * @param {quorate.member.Remains.$Properties} message Remains message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Remains.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.addresses != null && $Object.hasOwnProperty.call(message, "addresses"))
                    $root.quorate.member.MemberAddresses.encode(message.addresses, writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                if (message.formerMembers != null && message.formerMembers.length)
                    for (let i = 0; i < message.formerMembers.length; ++i)
                        $root.quorate.member.Member.encode(message.formerMembers[i], writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.origin != null && $Object.hasOwnProperty.call(message, "origin") && (typeof message.origin === "object" ? message.origin.low || message.origin.high : message.origin !== 0))
                    writer.uint32(/* id 3, wireType 1 =*/25).fixed64(message.origin);
                if (message.clusters != null && $Object.hasOwnProperty.call(message, "clusters"))
                    $root.quorate.member.Clusters.encode(message.clusters, writer.uint32(/* id 4, wireType 2 =*/34).fork(), _depth + 1).ldelim();
                if (message.format != null && $Object.hasOwnProperty.call(message, "format") && message.format !== 0)
                    writer.uint32(/* id 5, wireType 0 =*/40).uint32(message.format);
                if (message.authDisabled != null && $Object.hasOwnProperty.call(message, "authDisabled") && message.authDisabled !== false)
                    writer.uint32(/* id 6, wireType 0 =*/48).bool(message.authDisabled);
                if (message.successor != null && $Object.hasOwnProperty.call(message, "successor") && message.successor !== 0)
                    writer.uint32(/* id 7, wireType 0 =*/56).uint32(message.successor);
                if (message.lastClaimed != null && $Object.hasOwnProperty.call(message, "lastClaimed") && message.lastClaimed !== 0)
                    writer.uint32(/* id 8, wireType 0 =*/64).uint32(message.lastClaimed);
                if (message.lastDecided != null && $Object.hasOwnProperty.call(message, "lastDecided") && message.lastDecided !== 0)
                    writer.uint32(/* id 9, wireType 0 =*/72).uint32(message.lastDecided);
                if (message.cacheLifetimeMs != null && $Object.hasOwnProperty.call(message, "cacheLifetimeMs"))
                    writer.uint32(/* id 250, wireType 0 =*/2000).uint32(message.cacheLifetimeMs);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Remains message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.Remains
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.Remains & quorate.member.Remains.$Shape} Remains
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Remains.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.Remains();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            message.addresses = $root.quorate.member.MemberAddresses.decode(reader, reader.size(), $undefined, _depth + 1, message.addresses);
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if (!(message.formerMembers && message.formerMembers.length))
                                message.formerMembers = [];
                            message.formerMembers.push($root.quorate.member.Member.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 3: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.origin = value;
                            else
                                delete message.origin;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            message.clusters = $root.quorate.member.Clusters.decode(reader, reader.size(), $undefined, _depth + 1, message.clusters);
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.format = value;
                            else
                                delete message.format;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.authDisabled = value;
                            else
                                delete message.authDisabled;
                            continue;
                        }
                    case 7: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.successor = value;
                            else
                                delete message.successor;
                            continue;
                        }
                    case 8: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.lastClaimed = value;
                            else
                                delete message.lastClaimed;
                            continue;
                        }
                    case 9: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.lastDecided = value;
                            else
                                delete message.lastDecided;
                            continue;
                        }
                    case 250: {
                            if (wireType !== 0)
                                break;
                            message.cacheLifetimeMs = reader.uint32();
                            message._cacheLifetimeMs = "cacheLifetimeMs";
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Remains;
        })();

        member.Call = (function() {

            /**
             * Properties of a Call.
             * @typedef {Object} quorate.member.Call.$Properties
             * @property {quorate.member.Method|null} [method] Call method
             * @property {Uint8Array|null} [body] Call body
             * @property {Uint8Array|null} [requestId] Call requestId
             * @property {boolean|null} [clientAssignedId] Call clientAssignedId
             * @property {boolean|null} [retry] Call retry
             * @property {number|null} [ageMs] Call ageMs
             * @property {number|Long|null} [sentAt] Call sentAt
             * @property {number|null} [timeoutMs] Call timeoutMs
             * @property {number|Long|null} [minRevision] Call minRevision
             * @property {boolean|null} [requireLeader] Call requireLeader
             * @property {number|null} [minFormat] Call minFormat
             * @property {string|null} [token] Call token
             * @property {quorate.member.Verified.$Properties|null} [verified] Call verified
             * @property {boolean|null} [authRequired] Call authRequired
             * @property {string|null} [network] Call network
             * @property {boolean|null} [tokenSeen] Call tokenSeen
             * @property {string|null} [accountPool] Call accountPool
             * @property {string|null} [accountName] Call accountName
             * @property {boolean|null} [isAdmission] Call isAdmission
             * @property {boolean|null} [isRepeat] Call isRepeat
             * @property {string|null} [trace] Call trace
             * @property {boolean|null} [audited] Call audited
             * @property {quorate.member.CallerIdentity.$Properties|null} [onBehalfOf] Call onBehalfOf
             * @property {string|null} [extraParams] Call extraParams
             * @property {string|null} [change] Call change
             * @property {boolean|null} [hedge] Call hedge
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Call.
             * @memberof quorate.member
             * @interface ICall
             * @augments quorate.member.Call.$Properties
             * @deprecated Use quorate.member.Call.$Properties instead.
             */

            /**
             * Shape of a Call.
             * @typedef {quorate.member.Call.$Properties} quorate.member.Call.$Shape
             */

            /**
             * Constructs a new Call.
             * @memberof quorate.member
             * @classdesc Represents a Call.
             * @constructor
             * @param {quorate.member.Call.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Call = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Call method.
             * @member {quorate.member.Method} method
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.method = 0;

            /**
             * Call body.
             * @member {Uint8Array} body
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.body = $util.newBuffer([]);

            /**
             * Call requestId.
             * @member {Uint8Array} requestId
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.requestId = $util.newBuffer([]);

            /**
             * Call clientAssignedId.
             * @member {boolean} clientAssignedId
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.clientAssignedId = false;

            /**
             * Call retry.
             * @member {boolean} retry
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.retry = false;

            /**
             * Call ageMs.
             * @member {number} ageMs
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.ageMs = 0;

            /**
             * Call sentAt.
             * @member {number|Long} sentAt
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.sentAt = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Call timeoutMs.
             * @member {number} timeoutMs
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.timeoutMs = 0;

            /**
             * Call minRevision.
             * @member {number|Long} minRevision
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.minRevision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Call requireLeader.
             * @member {boolean} requireLeader
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.requireLeader = false;

            /**
             * Call minFormat.
             * @member {number} minFormat
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.minFormat = 0;

            /**
             * Call token.
             * @member {string} token
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.token = "";

            /**
             * Call verified.
             * @member {quorate.member.Verified.$Properties|null|undefined} verified
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.verified = null;

            /**
             * Call authRequired.
             * @member {boolean} authRequired
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.authRequired = false;

            /**
             * Call network.
             * @member {string} network
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.network = "";

            /**
             * Call tokenSeen.
             * @member {boolean} tokenSeen
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.tokenSeen = false;

            /**
             * Call accountPool.
             * @member {string} accountPool
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.accountPool = "";

            /**
             * Call accountName.
             * @member {string} accountName
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.accountName = "";

            /**
             * Call isAdmission.
             * @member {boolean} isAdmission
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.isAdmission = false;

            /**
             * Call isRepeat.
             * @member {boolean} isRepeat
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.isRepeat = false;

            /**
             * Call trace.
             * @member {string} trace
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.trace = "";

            /**
             * Call audited.
             * @member {boolean} audited
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.audited = false;

            /**
             * Call onBehalfOf.
             * @member {quorate.member.CallerIdentity.$Properties|null|undefined} onBehalfOf
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.onBehalfOf = null;

            /**
             * Call extraParams.
             * @member {string} extraParams
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.extraParams = "";

            /**
             * Call change.
             * @member {string} change
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.change = "";

            /**
             * Call hedge.
             * @member {boolean} hedge
             * @memberof quorate.member.Call
             * @instance
             */
            Call.prototype.hedge = false;

            /**
             * Encodes the specified Call message. Does not implicitly {@link quorate.member.Call.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.Call
             * @static
             * @param {quorate.member.Call.$Properties} message Call message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Call.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.method != null && $Object.hasOwnProperty.call(message, "method") && message.method !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).int32(message.method);
                if (message.body != null && $Object.hasOwnProperty.call(message, "body") && message.body.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.body);
                if (message.requestId != null && $Object.hasOwnProperty.call(message, "requestId") && message.requestId.length)
                    writer.uint32(/* id 3, wireType 2 =*/26).bytes(message.requestId);
                if (message.retry != null && $Object.hasOwnProperty.call(message, "retry") && message.retry !== false)
                    writer.uint32(/* id 4, wireType 0 =*/32).bool(message.retry);
                if (message.timeoutMs != null && $Object.hasOwnProperty.call(message, "timeoutMs") && message.timeoutMs !== 0)
                    writer.uint32(/* id 5, wireType 0 =*/40).uint32(message.timeoutMs);
                if (message.minRevision != null && $Object.hasOwnProperty.call(message, "minRevision") && (typeof message.minRevision === "object" ? message.minRevision.low || message.minRevision.high : message.minRevision !== 0))
                    writer.uint32(/* id 6, wireType 0 =*/48).uint64(message.minRevision);
                if (message.requireLeader != null && $Object.hasOwnProperty.call(message, "requireLeader") && message.requireLeader !== false)
                    writer.uint32(/* id 7, wireType 0 =*/56).bool(message.requireLeader);
                if (message.minFormat != null && $Object.hasOwnProperty.call(message, "minFormat") && message.minFormat !== 0)
                    writer.uint32(/* id 8, wireType 0 =*/64).uint32(message.minFormat);
                if (message.token != null && $Object.hasOwnProperty.call(message, "token") && message.token !== "")
                    writer.uint32(/* id 20, wireType 2 =*/162).string(message.token);
                if (message.verified != null && $Object.hasOwnProperty.call(message, "verified"))
                    $root.quorate.member.Verified.encode(message.verified, writer.uint32(/* id 21, wireType 2 =*/170).fork(), _depth + 1).ldelim();
                if (message.authRequired != null && $Object.hasOwnProperty.call(message, "authRequired") && message.authRequired !== false)
                    writer.uint32(/* id 22, wireType 0 =*/176).bool(message.authRequired);
                if (message.network != null && $Object.hasOwnProperty.call(message, "network") && message.network !== "")
                    writer.uint32(/* id 24, wireType 2 =*/194).string(message.network);
                if (message.tokenSeen != null && $Object.hasOwnProperty.call(message, "tokenSeen") && message.tokenSeen !== false)
                    writer.uint32(/* id 25, wireType 0 =*/200).bool(message.tokenSeen);
                if (message.accountPool != null && $Object.hasOwnProperty.call(message, "accountPool") && message.accountPool !== "")
                    writer.uint32(/* id 26, wireType 2 =*/210).string(message.accountPool);
                if (message.accountName != null && $Object.hasOwnProperty.call(message, "accountName") && message.accountName !== "")
                    writer.uint32(/* id 27, wireType 2 =*/218).string(message.accountName);
                if (message.isRepeat != null && $Object.hasOwnProperty.call(message, "isRepeat") && message.isRepeat !== false)
                    writer.uint32(/* id 28, wireType 0 =*/224).bool(message.isRepeat);
                if (message.isAdmission != null && $Object.hasOwnProperty.call(message, "isAdmission") && message.isAdmission !== false)
                    writer.uint32(/* id 29, wireType 0 =*/232).bool(message.isAdmission);
                if (message.trace != null && $Object.hasOwnProperty.call(message, "trace") && message.trace !== "")
                    writer.uint32(/* id 40, wireType 2 =*/322).string(message.trace);
                if (message.audited != null && $Object.hasOwnProperty.call(message, "audited") && message.audited !== false)
                    writer.uint32(/* id 41, wireType 0 =*/328).bool(message.audited);
                if (message.clientAssignedId != null && $Object.hasOwnProperty.call(message, "clientAssignedId") && message.clientAssignedId !== false)
                    writer.uint32(/* id 42, wireType 0 =*/336).bool(message.clientAssignedId);
                if (message.onBehalfOf != null && $Object.hasOwnProperty.call(message, "onBehalfOf"))
                    $root.quorate.member.CallerIdentity.encode(message.onBehalfOf, writer.uint32(/* id 43, wireType 2 =*/346).fork(), _depth + 1).ldelim();
                if (message.extraParams != null && $Object.hasOwnProperty.call(message, "extraParams") && message.extraParams !== "")
                    writer.uint32(/* id 44, wireType 2 =*/354).string(message.extraParams);
                if (message.change != null && $Object.hasOwnProperty.call(message, "change") && message.change !== "")
                    writer.uint32(/* id 45, wireType 2 =*/362).string(message.change);
                if (message.ageMs != null && $Object.hasOwnProperty.call(message, "ageMs") && message.ageMs !== 0)
                    writer.uint32(/* id 46, wireType 0 =*/368).uint32(message.ageMs);
                if (message.sentAt != null && $Object.hasOwnProperty.call(message, "sentAt") && (typeof message.sentAt === "object" ? message.sentAt.low || message.sentAt.high : message.sentAt !== 0))
                    writer.uint32(/* id 47, wireType 0 =*/376).uint64(message.sentAt);
                if (message.hedge != null && $Object.hasOwnProperty.call(message, "hedge") && message.hedge !== false)
                    writer.uint32(/* id 250, wireType 0 =*/2000).bool(message.hedge);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Call message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.Call
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.Call & quorate.member.Call.$Shape} Call
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Call.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.Call();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.int32())
                                message.method = value;
                            else
                                delete message.method;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.body = value;
                            else
                                delete message.body;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.requestId = value;
                            else
                                delete message.requestId;
                            continue;
                        }
                    case 42: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.clientAssignedId = value;
                            else
                                delete message.clientAssignedId;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.retry = value;
                            else
                                delete message.retry;
                            continue;
                        }
                    case 46: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.ageMs = value;
                            else
                                delete message.ageMs;
                            continue;
                        }
                    case 47: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.sentAt = value;
                            else
                                delete message.sentAt;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.timeoutMs = value;
                            else
                                delete message.timeoutMs;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.minRevision = value;
                            else
                                delete message.minRevision;
                            continue;
                        }
                    case 7: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.requireLeader = value;
                            else
                                delete message.requireLeader;
                            continue;
                        }
                    case 8: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.minFormat = value;
                            else
                                delete message.minFormat;
                            continue;
                        }
                    case 20: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.token = value;
                            else
                                delete message.token;
                            continue;
                        }
                    case 21: {
                            if (wireType !== 2)
                                break;
                            message.verified = $root.quorate.member.Verified.decode(reader, reader.size(), $undefined, _depth + 1, message.verified);
                            continue;
                        }
                    case 22: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.authRequired = value;
                            else
                                delete message.authRequired;
                            continue;
                        }
                    case 24: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.network = value;
                            else
                                delete message.network;
                            continue;
                        }
                    case 25: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.tokenSeen = value;
                            else
                                delete message.tokenSeen;
                            continue;
                        }
                    case 26: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.accountPool = value;
                            else
                                delete message.accountPool;
                            continue;
                        }
                    case 27: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.accountName = value;
                            else
                                delete message.accountName;
                            continue;
                        }
                    case 29: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.isAdmission = value;
                            else
                                delete message.isAdmission;
                            continue;
                        }
                    case 28: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.isRepeat = value;
                            else
                                delete message.isRepeat;
                            continue;
                        }
                    case 40: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.trace = value;
                            else
                                delete message.trace;
                            continue;
                        }
                    case 41: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.audited = value;
                            else
                                delete message.audited;
                            continue;
                        }
                    case 43: {
                            if (wireType !== 2)
                                break;
                            message.onBehalfOf = $root.quorate.member.CallerIdentity.decode(reader, reader.size(), $undefined, _depth + 1, message.onBehalfOf);
                            continue;
                        }
                    case 44: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.extraParams = value;
                            else
                                delete message.extraParams;
                            continue;
                        }
                    case 45: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.change = value;
                            else
                                delete message.change;
                            continue;
                        }
                    case 250: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.hedge = value;
                            else
                                delete message.hedge;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Call;
        })();

        member.CallerIdentity = (function() {

            /**
             * Properties of a CallerIdentity.
             * @typedef {Object} quorate.member.CallerIdentity.$Properties
             * @property {string|null} [cluster] CallerIdentity cluster
             * @property {string|null} [user] CallerIdentity user
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a CallerIdentity.
             * @memberof quorate.member
             * @interface ICallerIdentity
             * @augments quorate.member.CallerIdentity.$Properties
             * @deprecated Use quorate.member.CallerIdentity.$Properties instead.
             */

            /**
             * Shape of a CallerIdentity.
             * @typedef {quorate.member.CallerIdentity.$Properties} quorate.member.CallerIdentity.$Shape
             */

            /**
             * Constructs a new CallerIdentity.
             * @memberof quorate.member
             * @classdesc Represents a CallerIdentity.
             * @constructor
             * @param {quorate.member.CallerIdentity.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const CallerIdentity = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * CallerIdentity cluster.
             * @member {string} cluster
             * @memberof quorate.member.CallerIdentity
             * @instance
             */
            CallerIdentity.prototype.cluster = "";

            /**
             * CallerIdentity user.
             * @member {string} user
             * @memberof quorate.member.CallerIdentity
             * @instance
             */
            CallerIdentity.prototype.user = "";

            /**
             * Encodes the specified CallerIdentity message. Does not implicitly {@link quorate.member.CallerIdentity.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.CallerIdentity
             * @static
             * @param {quorate.member.CallerIdentity.$Properties} message CallerIdentity message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            CallerIdentity.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.cluster != null && $Object.hasOwnProperty.call(message, "cluster") && message.cluster !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.cluster);
                if (message.user != null && $Object.hasOwnProperty.call(message, "user") && message.user !== "")
                    writer.uint32(/* id 2, wireType 2 =*/18).string(message.user);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a CallerIdentity message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.CallerIdentity
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.CallerIdentity & quorate.member.CallerIdentity.$Shape} CallerIdentity
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            CallerIdentity.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.CallerIdentity();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.cluster = value;
                            else
                                delete message.cluster;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.user = value;
                            else
                                delete message.user;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return CallerIdentity;
        })();

        member.BackupRequest = (function() {

            /**
             * Properties of a BackupRequest.
             * @typedef {Object} quorate.member.BackupRequest.$Properties
             * @property {Uint8Array|null} [cursor] BackupRequest cursor
             * @property {boolean|null} [sizes] BackupRequest sizes
             * @property {boolean|null} [hold] BackupRequest hold
             * @property {boolean|null} [linearizable] BackupRequest linearizable
             * @property {boolean|null} [probe] BackupRequest probe
             * @property {number|Long|null} [since] BackupRequest since
             * @property {number|null} [format] BackupRequest format
             * @property {boolean|null} [allowSafeMode] BackupRequest allowSafeMode
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a BackupRequest.
             * @memberof quorate.member
             * @interface IBackupRequest
             * @augments quorate.member.BackupRequest.$Properties
             * @deprecated Use quorate.member.BackupRequest.$Properties instead.
             */

            /**
             * Shape of a BackupRequest.
             * @typedef {quorate.member.BackupRequest.$Properties} quorate.member.BackupRequest.$Shape
             */

            /**
             * Constructs a new BackupRequest.
             * @memberof quorate.member
             * @classdesc Represents a BackupRequest.
             * @constructor
             * @param {quorate.member.BackupRequest.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const BackupRequest = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * BackupRequest cursor.
             * @member {Uint8Array} cursor
             * @memberof quorate.member.BackupRequest
             * @instance
             */
            BackupRequest.prototype.cursor = $util.newBuffer([]);

            /**
             * BackupRequest sizes.
             * @member {boolean} sizes
             * @memberof quorate.member.BackupRequest
             * @instance
             */
            BackupRequest.prototype.sizes = false;

            /**
             * BackupRequest hold.
             * @member {boolean} hold
             * @memberof quorate.member.BackupRequest
             * @instance
             */
            BackupRequest.prototype.hold = false;

            /**
             * BackupRequest linearizable.
             * @member {boolean} linearizable
             * @memberof quorate.member.BackupRequest
             * @instance
             */
            BackupRequest.prototype.linearizable = false;

            /**
             * BackupRequest probe.
             * @member {boolean} probe
             * @memberof quorate.member.BackupRequest
             * @instance
             */
            BackupRequest.prototype.probe = false;

            /**
             * BackupRequest since.
             * @member {number|Long} since
             * @memberof quorate.member.BackupRequest
             * @instance
             */
            BackupRequest.prototype.since = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * BackupRequest format.
             * @member {number} format
             * @memberof quorate.member.BackupRequest
             * @instance
             */
            BackupRequest.prototype.format = 0;

            /**
             * BackupRequest allowSafeMode.
             * @member {boolean} allowSafeMode
             * @memberof quorate.member.BackupRequest
             * @instance
             */
            BackupRequest.prototype.allowSafeMode = false;

            /**
             * Encodes the specified BackupRequest message. Does not implicitly {@link quorate.member.BackupRequest.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.BackupRequest
             * @static
             * @param {quorate.member.BackupRequest.$Properties} message BackupRequest message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            BackupRequest.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.cursor != null && $Object.hasOwnProperty.call(message, "cursor") && message.cursor.length)
                    writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.cursor);
                if (message.sizes != null && $Object.hasOwnProperty.call(message, "sizes") && message.sizes !== false)
                    writer.uint32(/* id 2, wireType 0 =*/16).bool(message.sizes);
                if (message.hold != null && $Object.hasOwnProperty.call(message, "hold") && message.hold !== false)
                    writer.uint32(/* id 3, wireType 0 =*/24).bool(message.hold);
                if (message.linearizable != null && $Object.hasOwnProperty.call(message, "linearizable") && message.linearizable !== false)
                    writer.uint32(/* id 4, wireType 0 =*/32).bool(message.linearizable);
                if (message.probe != null && $Object.hasOwnProperty.call(message, "probe") && message.probe !== false)
                    writer.uint32(/* id 5, wireType 0 =*/40).bool(message.probe);
                if (message.since != null && $Object.hasOwnProperty.call(message, "since") && (typeof message.since === "object" ? message.since.low || message.since.high : message.since !== 0))
                    writer.uint32(/* id 6, wireType 0 =*/48).uint64(message.since);
                if (message.format != null && $Object.hasOwnProperty.call(message, "format") && message.format !== 0)
                    writer.uint32(/* id 7, wireType 0 =*/56).uint32(message.format);
                if (message.allowSafeMode != null && $Object.hasOwnProperty.call(message, "allowSafeMode") && message.allowSafeMode !== false)
                    writer.uint32(/* id 130, wireType 0 =*/1040).bool(message.allowSafeMode);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a BackupRequest message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.BackupRequest
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.BackupRequest & quorate.member.BackupRequest.$Shape} BackupRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            BackupRequest.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.BackupRequest();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.cursor = value;
                            else
                                delete message.cursor;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.sizes = value;
                            else
                                delete message.sizes;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.hold = value;
                            else
                                delete message.hold;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.linearizable = value;
                            else
                                delete message.linearizable;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.probe = value;
                            else
                                delete message.probe;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.since = value;
                            else
                                delete message.since;
                            continue;
                        }
                    case 7: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.format = value;
                            else
                                delete message.format;
                            continue;
                        }
                    case 130: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.allowSafeMode = value;
                            else
                                delete message.allowSafeMode;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return BackupRequest;
        })();

        member.BackupState = (function() {

            /**
             * Properties of a BackupState.
             * @typedef {Object} quorate.member.BackupState.$Properties
             * @property {number|Long|null} [revision] BackupState revision
             * @property {number|Long|null} [compacted] BackupState compacted
             * @property {number|Long|null} [index] BackupState index
             * @property {number|Long|null} [term] BackupState term
             * @property {quorate.member.Membership.$Properties|null} [membership] BackupState membership
             * @property {quorate.member.Flags.$Properties|null} [flags] BackupState flags
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a BackupState.
             * @memberof quorate.member
             * @interface IBackupState
             * @augments quorate.member.BackupState.$Properties
             * @deprecated Use quorate.member.BackupState.$Properties instead.
             */

            /**
             * Shape of a BackupState.
             * @typedef {quorate.member.BackupState.$Properties} quorate.member.BackupState.$Shape
             */

            /**
             * Constructs a new BackupState.
             * @memberof quorate.member
             * @classdesc Represents a BackupState.
             * @constructor
             * @param {quorate.member.BackupState.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const BackupState = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * BackupState revision.
             * @member {number|Long} revision
             * @memberof quorate.member.BackupState
             * @instance
             */
            BackupState.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * BackupState compacted.
             * @member {number|Long} compacted
             * @memberof quorate.member.BackupState
             * @instance
             */
            BackupState.prototype.compacted = $util.Long ? $util.Long.fromBits(0,0,false) : 0;

            /**
             * BackupState index.
             * @member {number|Long} index
             * @memberof quorate.member.BackupState
             * @instance
             */
            BackupState.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * BackupState term.
             * @member {number|Long} term
             * @memberof quorate.member.BackupState
             * @instance
             */
            BackupState.prototype.term = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * BackupState membership.
             * @member {quorate.member.Membership.$Properties|null|undefined} membership
             * @memberof quorate.member.BackupState
             * @instance
             */
            BackupState.prototype.membership = null;

            /**
             * BackupState flags.
             * @member {quorate.member.Flags.$Properties|null|undefined} flags
             * @memberof quorate.member.BackupState
             * @instance
             */
            BackupState.prototype.flags = null;

            /**
             * Encodes the specified BackupState message. Does not implicitly {@link quorate.member.BackupState.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.BackupState
             * @static
             * @param {quorate.member.BackupState.$Properties} message BackupState message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            BackupState.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.revision);
                if (message.compacted != null && $Object.hasOwnProperty.call(message, "compacted") && (typeof message.compacted === "object" ? message.compacted.low || message.compacted.high : message.compacted !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).sint64(message.compacted);
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.index);
                if (message.term != null && $Object.hasOwnProperty.call(message, "term") && (typeof message.term === "object" ? message.term.low || message.term.high : message.term !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.term);
                if (message.membership != null && $Object.hasOwnProperty.call(message, "membership"))
                    $root.quorate.member.Membership.encode(message.membership, writer.uint32(/* id 5, wireType 2 =*/42).fork(), _depth + 1).ldelim();
                if (message.flags != null && $Object.hasOwnProperty.call(message, "flags"))
                    $root.quorate.member.Flags.encode(message.flags, writer.uint32(/* id 6, wireType 2 =*/50).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a BackupState message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.BackupState
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.BackupState & quorate.member.BackupState.$Shape} BackupState
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            BackupState.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.BackupState();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.revision = value;
                            else
                                delete message.revision;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.sint64()) === "object" ? value.low || value.high : value !== 0)
                                message.compacted = value;
                            else
                                delete message.compacted;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.index = value;
                            else
                                delete message.index;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.term = value;
                            else
                                delete message.term;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            message.membership = $root.quorate.member.Membership.decode(reader, reader.size(), $undefined, _depth + 1, message.membership);
                            continue;
                        }
                    case 6: {
                            if (wireType !== 2)
                                break;
                            message.flags = $root.quorate.member.Flags.decode(reader, reader.size(), $undefined, _depth + 1, message.flags);
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return BackupState;
        })();

        member.RestoreStep = (function() {

            /**
             * Properties of a RestoreStep.
             * @typedef {Object} quorate.member.RestoreStep.$Properties
             * @property {Uint8Array|null} [id] RestoreStep id
             * @property {boolean|null} [start] RestoreStep start
             * @property {number|Long|null} [write] RestoreStep write
             * @property {Uint8Array|null} [data] RestoreStep data
             * @property {number|Long|null} [read] RestoreStep read
             * @property {Uint8Array|null} [header] RestoreStep header
             * @property {Uint8Array|null} [chunk] RestoreStep chunk
             * @property {boolean|null} [drop] RestoreStep drop
             * @property {number|Long|null} [cluster] RestoreStep cluster
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a RestoreStep.
             * @memberof quorate.member
             * @interface IRestoreStep
             * @augments quorate.member.RestoreStep.$Properties
             * @deprecated Use quorate.member.RestoreStep.$Properties instead.
             */

            /**
             * Shape of a RestoreStep.
             * @typedef {quorate.member.RestoreStep.$Properties} quorate.member.RestoreStep.$Shape
             */

            /**
             * Constructs a new RestoreStep.
             * @memberof quorate.member
             * @classdesc Represents a RestoreStep.
             * @constructor
             * @param {quorate.member.RestoreStep.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const RestoreStep = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * RestoreStep id.
             * @member {Uint8Array} id
             * @memberof quorate.member.RestoreStep
             * @instance
             */
            RestoreStep.prototype.id = $util.newBuffer([]);

            /**
             * RestoreStep start.
             * @member {boolean} start
             * @memberof quorate.member.RestoreStep
             * @instance
             */
            RestoreStep.prototype.start = false;

            /**
             * RestoreStep write.
             * @member {number|Long|null|undefined} write
             * @memberof quorate.member.RestoreStep
             * @instance
             */
            RestoreStep.prototype.write = null;

            /**
             * RestoreStep data.
             * @member {Uint8Array} data
             * @memberof quorate.member.RestoreStep
             * @instance
             */
            RestoreStep.prototype.data = $util.newBuffer([]);

            /**
             * RestoreStep read.
             * @member {number|Long|null|undefined} read
             * @memberof quorate.member.RestoreStep
             * @instance
             */
            RestoreStep.prototype.read = null;

            /**
             * RestoreStep header.
             * @member {Uint8Array} header
             * @memberof quorate.member.RestoreStep
             * @instance
             */
            RestoreStep.prototype.header = $util.newBuffer([]);

            /**
             * RestoreStep chunk.
             * @member {Uint8Array} chunk
             * @memberof quorate.member.RestoreStep
             * @instance
             */
            RestoreStep.prototype.chunk = $util.newBuffer([]);

            /**
             * RestoreStep drop.
             * @member {boolean} drop
             * @memberof quorate.member.RestoreStep
             * @instance
             */
            RestoreStep.prototype.drop = false;

            /**
             * RestoreStep cluster.
             * @member {number|Long} cluster
             * @memberof quorate.member.RestoreStep
             * @instance
             */
            RestoreStep.prototype.cluster = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            // OneOf field names bound to virtual getters and setters
            let $oneOfFields;

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(RestoreStep.prototype, "_write", {
                get: $util.oneOfGetter($oneOfFields = ["write"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(RestoreStep.prototype, "_read", {
                get: $util.oneOfGetter($oneOfFields = ["read"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            /**
             * Encodes the specified RestoreStep message. Does not implicitly {@link quorate.member.RestoreStep.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.RestoreStep
             * @static
             * @param {quorate.member.RestoreStep.$Properties} message RestoreStep message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            RestoreStep.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.id != null && $Object.hasOwnProperty.call(message, "id") && message.id.length)
                    writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.id);
                if (message.start != null && $Object.hasOwnProperty.call(message, "start") && message.start !== false)
                    writer.uint32(/* id 2, wireType 0 =*/16).bool(message.start);
                if (message.write != null && $Object.hasOwnProperty.call(message, "write"))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.write);
                if (message.data != null && $Object.hasOwnProperty.call(message, "data") && message.data.length)
                    writer.uint32(/* id 4, wireType 2 =*/34).bytes(message.data);
                if (message.read != null && $Object.hasOwnProperty.call(message, "read"))
                    writer.uint32(/* id 5, wireType 0 =*/40).uint64(message.read);
                if (message.header != null && $Object.hasOwnProperty.call(message, "header") && message.header.length)
                    writer.uint32(/* id 6, wireType 2 =*/50).bytes(message.header);
                if (message.chunk != null && $Object.hasOwnProperty.call(message, "chunk") && message.chunk.length)
                    writer.uint32(/* id 7, wireType 2 =*/58).bytes(message.chunk);
                if (message.drop != null && $Object.hasOwnProperty.call(message, "drop") && message.drop !== false)
                    writer.uint32(/* id 8, wireType 0 =*/64).bool(message.drop);
                if (message.cluster != null && $Object.hasOwnProperty.call(message, "cluster") && (typeof message.cluster === "object" ? message.cluster.low || message.cluster.high : message.cluster !== 0))
                    writer.uint32(/* id 50, wireType 1 =*/401).fixed64(message.cluster);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a RestoreStep message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.RestoreStep
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.RestoreStep & quorate.member.RestoreStep.$Shape} RestoreStep
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            RestoreStep.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.RestoreStep();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.id = value;
                            else
                                delete message.id;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.start = value;
                            else
                                delete message.start;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            message.write = reader.uint64();
                            message._write = "write";
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.data = value;
                            else
                                delete message.data;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            message.read = reader.uint64();
                            message._read = "read";
                            continue;
                        }
                    case 6: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.header = value;
                            else
                                delete message.header;
                            continue;
                        }
                    case 7: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.chunk = value;
                            else
                                delete message.chunk;
                            continue;
                        }
                    case 8: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.drop = value;
                            else
                                delete message.drop;
                            continue;
                        }
                    case 50: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.cluster = value;
                            else
                                delete message.cluster;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return RestoreStep;
        })();

        member.RestoreProgress = (function() {

            /**
             * Properties of a RestoreProgress.
             * @typedef {Object} quorate.member.RestoreProgress.$Properties
             * @property {boolean|null} [more] RestoreProgress more
             * @property {boolean|null} [created] RestoreProgress created
             * @property {number|Long|null} [revision] RestoreProgress revision
             * @property {number|Long|null} [compacted] RestoreProgress compacted
             * @property {Uint8Array|null} [sum] RestoreProgress sum
             * @property {Uint8Array|null} [leases] RestoreProgress leases
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a RestoreProgress.
             * @memberof quorate.member
             * @interface IRestoreProgress
             * @augments quorate.member.RestoreProgress.$Properties
             * @deprecated Use quorate.member.RestoreProgress.$Properties instead.
             */

            /**
             * Shape of a RestoreProgress.
             * @typedef {quorate.member.RestoreProgress.$Properties} quorate.member.RestoreProgress.$Shape
             */

            /**
             * Constructs a new RestoreProgress.
             * @memberof quorate.member
             * @classdesc Represents a RestoreProgress.
             * @constructor
             * @param {quorate.member.RestoreProgress.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const RestoreProgress = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * RestoreProgress more.
             * @member {boolean} more
             * @memberof quorate.member.RestoreProgress
             * @instance
             */
            RestoreProgress.prototype.more = false;

            /**
             * RestoreProgress created.
             * @member {boolean} created
             * @memberof quorate.member.RestoreProgress
             * @instance
             */
            RestoreProgress.prototype.created = false;

            /**
             * RestoreProgress revision.
             * @member {number|Long} revision
             * @memberof quorate.member.RestoreProgress
             * @instance
             */
            RestoreProgress.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RestoreProgress compacted.
             * @member {number|Long} compacted
             * @memberof quorate.member.RestoreProgress
             * @instance
             */
            RestoreProgress.prototype.compacted = $util.Long ? $util.Long.fromBits(0,0,false) : 0;

            /**
             * RestoreProgress sum.
             * @member {Uint8Array} sum
             * @memberof quorate.member.RestoreProgress
             * @instance
             */
            RestoreProgress.prototype.sum = $util.newBuffer([]);

            /**
             * RestoreProgress leases.
             * @member {Uint8Array} leases
             * @memberof quorate.member.RestoreProgress
             * @instance
             */
            RestoreProgress.prototype.leases = $util.newBuffer([]);

            /**
             * Encodes the specified RestoreProgress message. Does not implicitly {@link quorate.member.RestoreProgress.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.RestoreProgress
             * @static
             * @param {quorate.member.RestoreProgress.$Properties} message RestoreProgress message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            RestoreProgress.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.more != null && $Object.hasOwnProperty.call(message, "more") && message.more !== false)
                    writer.uint32(/* id 1, wireType 0 =*/8).bool(message.more);
                if (message.created != null && $Object.hasOwnProperty.call(message, "created") && message.created !== false)
                    writer.uint32(/* id 50, wireType 0 =*/400).bool(message.created);
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 51, wireType 0 =*/408).uint64(message.revision);
                if (message.compacted != null && $Object.hasOwnProperty.call(message, "compacted") && (typeof message.compacted === "object" ? message.compacted.low || message.compacted.high : message.compacted !== 0))
                    writer.uint32(/* id 52, wireType 0 =*/416).sint64(message.compacted);
                if (message.sum != null && $Object.hasOwnProperty.call(message, "sum") && message.sum.length)
                    writer.uint32(/* id 53, wireType 2 =*/426).bytes(message.sum);
                if (message.leases != null && $Object.hasOwnProperty.call(message, "leases") && message.leases.length)
                    writer.uint32(/* id 54, wireType 2 =*/434).bytes(message.leases);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a RestoreProgress message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.RestoreProgress
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.RestoreProgress & quorate.member.RestoreProgress.$Shape} RestoreProgress
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            RestoreProgress.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.RestoreProgress();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.more = value;
                            else
                                delete message.more;
                            continue;
                        }
                    case 50: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.created = value;
                            else
                                delete message.created;
                            continue;
                        }
                    case 51: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.revision = value;
                            else
                                delete message.revision;
                            continue;
                        }
                    case 52: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.sint64()) === "object" ? value.low || value.high : value !== 0)
                                message.compacted = value;
                            else
                                delete message.compacted;
                            continue;
                        }
                    case 53: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.sum = value;
                            else
                                delete message.sum;
                            continue;
                        }
                    case 54: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.leases = value;
                            else
                                delete message.leases;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return RestoreProgress;
        })();

        member.RestoredLeases = (function() {

            /**
             * Properties of a RestoredLeases.
             * @typedef {Object} quorate.member.RestoredLeases.$Properties
             * @property {number|null} [overdueKeys] RestoredLeases overdueKeys
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a RestoredLeases.
             * @memberof quorate.member
             * @interface IRestoredLeases
             * @augments quorate.member.RestoredLeases.$Properties
             * @deprecated Use quorate.member.RestoredLeases.$Properties instead.
             */

            /**
             * Shape of a RestoredLeases.
             * @typedef {quorate.member.RestoredLeases.$Properties} quorate.member.RestoredLeases.$Shape
             */

            /**
             * Constructs a new RestoredLeases.
             * @memberof quorate.member
             * @classdesc Represents a RestoredLeases.
             * @constructor
             * @param {quorate.member.RestoredLeases.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const RestoredLeases = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * RestoredLeases overdueKeys.
             * @member {number} overdueKeys
             * @memberof quorate.member.RestoredLeases
             * @instance
             */
            RestoredLeases.prototype.overdueKeys = 0;

            /**
             * Encodes the specified RestoredLeases message. Does not implicitly {@link quorate.member.RestoredLeases.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.RestoredLeases
             * @static
             * @param {quorate.member.RestoredLeases.$Properties} message RestoredLeases message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            RestoredLeases.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.overdueKeys != null && $Object.hasOwnProperty.call(message, "overdueKeys") && message.overdueKeys !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.overdueKeys);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a RestoredLeases message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.RestoredLeases
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.RestoredLeases & quorate.member.RestoredLeases.$Shape} RestoredLeases
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            RestoredLeases.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.RestoredLeases();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.overdueKeys = value;
                            else
                                delete message.overdueKeys;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return RestoredLeases;
        })();

        member.Restored = (function() {

            /**
             * Properties of a Restored.
             * @typedef {Object} quorate.member.Restored.$Properties
             * @property {Uint8Array|null} [id] Restored id
             * @property {Uint8Array|null} [chunk] Restored chunk
             * @property {quorate.member.Flags.$Properties|null} [flags] Restored flags
             * @property {Uint8Array|null} [sum] Restored sum
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Restored.
             * @memberof quorate.member
             * @interface IRestored
             * @augments quorate.member.Restored.$Properties
             * @deprecated Use quorate.member.Restored.$Properties instead.
             */

            /**
             * Shape of a Restored.
             * @typedef {quorate.member.Restored.$Properties} quorate.member.Restored.$Shape
             */

            /**
             * Constructs a new Restored.
             * @memberof quorate.member
             * @classdesc Represents a Restored.
             * @constructor
             * @param {quorate.member.Restored.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Restored = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Restored id.
             * @member {Uint8Array} id
             * @memberof quorate.member.Restored
             * @instance
             */
            Restored.prototype.id = $util.newBuffer([]);

            /**
             * Restored chunk.
             * @member {Uint8Array} chunk
             * @memberof quorate.member.Restored
             * @instance
             */
            Restored.prototype.chunk = $util.newBuffer([]);

            /**
             * Restored flags.
             * @member {quorate.member.Flags.$Properties|null|undefined} flags
             * @memberof quorate.member.Restored
             * @instance
             */
            Restored.prototype.flags = null;

            /**
             * Restored sum.
             * @member {Uint8Array} sum
             * @memberof quorate.member.Restored
             * @instance
             */
            Restored.prototype.sum = $util.newBuffer([]);

            /**
             * Encodes the specified Restored message. Does not implicitly {@link quorate.member.Restored.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.Restored
             * @static
             * @param {quorate.member.Restored.$Properties} message Restored message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Restored.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.id != null && $Object.hasOwnProperty.call(message, "id") && message.id.length)
                    writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.id);
                if (message.chunk != null && $Object.hasOwnProperty.call(message, "chunk") && message.chunk.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.chunk);
                if (message.flags != null && $Object.hasOwnProperty.call(message, "flags"))
                    $root.quorate.member.Flags.encode(message.flags, writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.sum != null && $Object.hasOwnProperty.call(message, "sum") && message.sum.length)
                    writer.uint32(/* id 50, wireType 2 =*/402).bytes(message.sum);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Restored message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.Restored
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.Restored & quorate.member.Restored.$Shape} Restored
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Restored.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.Restored();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.id = value;
                            else
                                delete message.id;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.chunk = value;
                            else
                                delete message.chunk;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            message.flags = $root.quorate.member.Flags.decode(reader, reader.size(), $undefined, _depth + 1, message.flags);
                            continue;
                        }
                    case 50: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.sum = value;
                            else
                                delete message.sum;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Restored;
        })();

        member.Verified = (function() {

            /**
             * Properties of a Verified.
             * @typedef {Object} quorate.member.Verified.$Properties
             * @property {string|null} [user] Verified user
             * @property {number|Long|null} [revision] Verified revision
             * @property {number|Long|null} [expires] Verified expires
             * @property {string|null} [cluster] Verified cluster
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Verified.
             * @memberof quorate.member
             * @interface IVerified
             * @augments quorate.member.Verified.$Properties
             * @deprecated Use quorate.member.Verified.$Properties instead.
             */

            /**
             * Shape of a Verified.
             * @typedef {quorate.member.Verified.$Properties} quorate.member.Verified.$Shape
             */

            /**
             * Constructs a new Verified.
             * @memberof quorate.member
             * @classdesc Represents a Verified.
             * @constructor
             * @param {quorate.member.Verified.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Verified = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Verified user.
             * @member {string} user
             * @memberof quorate.member.Verified
             * @instance
             */
            Verified.prototype.user = "";

            /**
             * Verified revision.
             * @member {number|Long} revision
             * @memberof quorate.member.Verified
             * @instance
             */
            Verified.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Verified expires.
             * @member {number|Long} expires
             * @memberof quorate.member.Verified
             * @instance
             */
            Verified.prototype.expires = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Verified cluster.
             * @member {string} cluster
             * @memberof quorate.member.Verified
             * @instance
             */
            Verified.prototype.cluster = "";

            /**
             * Encodes the specified Verified message. Does not implicitly {@link quorate.member.Verified.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.Verified
             * @static
             * @param {quorate.member.Verified.$Properties} message Verified message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Verified.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.user != null && $Object.hasOwnProperty.call(message, "user") && message.user !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.user);
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.revision);
                if (message.expires != null && $Object.hasOwnProperty.call(message, "expires") && (typeof message.expires === "object" ? message.expires.low || message.expires.high : message.expires !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.expires);
                if (message.cluster != null && $Object.hasOwnProperty.call(message, "cluster") && message.cluster !== "")
                    writer.uint32(/* id 50, wireType 2 =*/402).string(message.cluster);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Verified message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.Verified
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.Verified & quorate.member.Verified.$Shape} Verified
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Verified.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.Verified();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.user = value;
                            else
                                delete message.user;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.revision = value;
                            else
                                delete message.revision;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.expires = value;
                            else
                                delete message.expires;
                            continue;
                        }
                    case 50: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.cluster = value;
                            else
                                delete message.cluster;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Verified;
        })();

        member.AuthRecord = (function() {

            /**
             * Properties of an AuthRecord.
             * @typedef {Object} quorate.member.AuthRecord.$Properties
             * @property {number|Long|null} [revision] AuthRecord revision
             * @property {Uint8Array|null} [password] AuthRecord password
             * @property {Uint8Array|null} [decoy] AuthRecord decoy
             * @property {boolean|null} [noPassword] AuthRecord noPassword
             * @property {Uint8Array|null} [response] AuthRecord response
             * @property {string|null} [cluster] AuthRecord cluster
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an AuthRecord.
             * @memberof quorate.member
             * @interface IAuthRecord
             * @augments quorate.member.AuthRecord.$Properties
             * @deprecated Use quorate.member.AuthRecord.$Properties instead.
             */

            /**
             * Shape of an AuthRecord.
             * @typedef {quorate.member.AuthRecord.$Properties} quorate.member.AuthRecord.$Shape
             */

            /**
             * Constructs a new AuthRecord.
             * @memberof quorate.member
             * @classdesc Represents an AuthRecord.
             * @constructor
             * @param {quorate.member.AuthRecord.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const AuthRecord = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * AuthRecord revision.
             * @member {number|Long} revision
             * @memberof quorate.member.AuthRecord
             * @instance
             */
            AuthRecord.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * AuthRecord password.
             * @member {Uint8Array} password
             * @memberof quorate.member.AuthRecord
             * @instance
             */
            AuthRecord.prototype.password = $util.newBuffer([]);

            /**
             * AuthRecord decoy.
             * @member {Uint8Array} decoy
             * @memberof quorate.member.AuthRecord
             * @instance
             */
            AuthRecord.prototype.decoy = $util.newBuffer([]);

            /**
             * AuthRecord noPassword.
             * @member {boolean} noPassword
             * @memberof quorate.member.AuthRecord
             * @instance
             */
            AuthRecord.prototype.noPassword = false;

            /**
             * AuthRecord response.
             * @member {Uint8Array} response
             * @memberof quorate.member.AuthRecord
             * @instance
             */
            AuthRecord.prototype.response = $util.newBuffer([]);

            /**
             * AuthRecord cluster.
             * @member {string} cluster
             * @memberof quorate.member.AuthRecord
             * @instance
             */
            AuthRecord.prototype.cluster = "";

            /**
             * Encodes the specified AuthRecord message. Does not implicitly {@link quorate.member.AuthRecord.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.AuthRecord
             * @static
             * @param {quorate.member.AuthRecord.$Properties} message AuthRecord message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            AuthRecord.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.revision);
                if (message.password != null && $Object.hasOwnProperty.call(message, "password") && message.password.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.password);
                if (message.noPassword != null && $Object.hasOwnProperty.call(message, "noPassword") && message.noPassword !== false)
                    writer.uint32(/* id 3, wireType 0 =*/24).bool(message.noPassword);
                if (message.response != null && $Object.hasOwnProperty.call(message, "response") && message.response.length)
                    writer.uint32(/* id 4, wireType 2 =*/34).bytes(message.response);
                if (message.decoy != null && $Object.hasOwnProperty.call(message, "decoy") && message.decoy.length)
                    writer.uint32(/* id 5, wireType 2 =*/42).bytes(message.decoy);
                if (message.cluster != null && $Object.hasOwnProperty.call(message, "cluster") && message.cluster !== "")
                    writer.uint32(/* id 50, wireType 2 =*/402).string(message.cluster);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an AuthRecord message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.AuthRecord
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.AuthRecord & quorate.member.AuthRecord.$Shape} AuthRecord
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            AuthRecord.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.AuthRecord();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.revision = value;
                            else
                                delete message.revision;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.password = value;
                            else
                                delete message.password;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.decoy = value;
                            else
                                delete message.decoy;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.noPassword = value;
                            else
                                delete message.noPassword;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.response = value;
                            else
                                delete message.response;
                            continue;
                        }
                    case 50: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.cluster = value;
                            else
                                delete message.cluster;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return AuthRecord;
        })();

        member.AuthenticateRequest = (function() {

            /**
             * Properties of an AuthenticateRequest.
             * @typedef {Object} quorate.member.AuthenticateRequest.$Properties
             * @property {string|null} [name] AuthenticateRequest name
             * @property {number|Long|null} [revision] AuthenticateRequest revision
             * @property {string|null} [secret] AuthenticateRequest secret
             * @property {number|Long|null} [now] AuthenticateRequest now
             * @property {number|Long|null} [expires] AuthenticateRequest expires
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an AuthenticateRequest.
             * @memberof quorate.member
             * @interface IAuthenticateRequest
             * @augments quorate.member.AuthenticateRequest.$Properties
             * @deprecated Use quorate.member.AuthenticateRequest.$Properties instead.
             */

            /**
             * Shape of an AuthenticateRequest.
             * @typedef {quorate.member.AuthenticateRequest.$Properties} quorate.member.AuthenticateRequest.$Shape
             */

            /**
             * Constructs a new AuthenticateRequest.
             * @memberof quorate.member
             * @classdesc Represents an AuthenticateRequest.
             * @constructor
             * @param {quorate.member.AuthenticateRequest.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const AuthenticateRequest = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * AuthenticateRequest name.
             * @member {string} name
             * @memberof quorate.member.AuthenticateRequest
             * @instance
             */
            AuthenticateRequest.prototype.name = "";

            /**
             * AuthenticateRequest revision.
             * @member {number|Long} revision
             * @memberof quorate.member.AuthenticateRequest
             * @instance
             */
            AuthenticateRequest.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * AuthenticateRequest secret.
             * @member {string} secret
             * @memberof quorate.member.AuthenticateRequest
             * @instance
             */
            AuthenticateRequest.prototype.secret = "";

            /**
             * AuthenticateRequest now.
             * @member {number|Long} now
             * @memberof quorate.member.AuthenticateRequest
             * @instance
             */
            AuthenticateRequest.prototype.now = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * AuthenticateRequest expires.
             * @member {number|Long} expires
             * @memberof quorate.member.AuthenticateRequest
             * @instance
             */
            AuthenticateRequest.prototype.expires = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified AuthenticateRequest message. Does not implicitly {@link quorate.member.AuthenticateRequest.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.AuthenticateRequest
             * @static
             * @param {quorate.member.AuthenticateRequest.$Properties} message AuthenticateRequest message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            AuthenticateRequest.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.name != null && $Object.hasOwnProperty.call(message, "name") && message.name !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.name);
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.revision);
                if (message.secret != null && $Object.hasOwnProperty.call(message, "secret") && message.secret !== "")
                    writer.uint32(/* id 3, wireType 2 =*/26).string(message.secret);
                if (message.now != null && $Object.hasOwnProperty.call(message, "now") && (typeof message.now === "object" ? message.now.low || message.now.high : message.now !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.now);
                if (message.expires != null && $Object.hasOwnProperty.call(message, "expires") && (typeof message.expires === "object" ? message.expires.low || message.expires.high : message.expires !== 0))
                    writer.uint32(/* id 5, wireType 0 =*/40).uint64(message.expires);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an AuthenticateRequest message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.AuthenticateRequest
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.AuthenticateRequest & quorate.member.AuthenticateRequest.$Shape} AuthenticateRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            AuthenticateRequest.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.AuthenticateRequest();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.name = value;
                            else
                                delete message.name;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.revision = value;
                            else
                                delete message.revision;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.secret = value;
                            else
                                delete message.secret;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.now = value;
                            else
                                delete message.now;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.expires = value;
                            else
                                delete message.expires;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return AuthenticateRequest;
        })();

        member.NewApiKey = (function() {

            /**
             * Properties of a NewApiKey.
             * @typedef {Object} quorate.member.NewApiKey.$Properties
             * @property {string|null} [name] NewApiKey name
             * @property {string|null} [user] NewApiKey user
             * @property {Uint8Array|null} [hash] NewApiKey hash
             * @property {number|Long|null} [created] NewApiKey created
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a NewApiKey.
             * @memberof quorate.member
             * @interface INewApiKey
             * @augments quorate.member.NewApiKey.$Properties
             * @deprecated Use quorate.member.NewApiKey.$Properties instead.
             */

            /**
             * Shape of a NewApiKey.
             * @typedef {quorate.member.NewApiKey.$Properties} quorate.member.NewApiKey.$Shape
             */

            /**
             * Constructs a new NewApiKey.
             * @memberof quorate.member
             * @classdesc Represents a NewApiKey.
             * @constructor
             * @param {quorate.member.NewApiKey.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const NewApiKey = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * NewApiKey name.
             * @member {string} name
             * @memberof quorate.member.NewApiKey
             * @instance
             */
            NewApiKey.prototype.name = "";

            /**
             * NewApiKey user.
             * @member {string} user
             * @memberof quorate.member.NewApiKey
             * @instance
             */
            NewApiKey.prototype.user = "";

            /**
             * NewApiKey hash.
             * @member {Uint8Array} hash
             * @memberof quorate.member.NewApiKey
             * @instance
             */
            NewApiKey.prototype.hash = $util.newBuffer([]);

            /**
             * NewApiKey created.
             * @member {number|Long} created
             * @memberof quorate.member.NewApiKey
             * @instance
             */
            NewApiKey.prototype.created = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified NewApiKey message. Does not implicitly {@link quorate.member.NewApiKey.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.NewApiKey
             * @static
             * @param {quorate.member.NewApiKey.$Properties} message NewApiKey message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            NewApiKey.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.name != null && $Object.hasOwnProperty.call(message, "name") && message.name !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.name);
                if (message.user != null && $Object.hasOwnProperty.call(message, "user") && message.user !== "")
                    writer.uint32(/* id 2, wireType 2 =*/18).string(message.user);
                if (message.hash != null && $Object.hasOwnProperty.call(message, "hash") && message.hash.length)
                    writer.uint32(/* id 3, wireType 2 =*/26).bytes(message.hash);
                if (message.created != null && $Object.hasOwnProperty.call(message, "created") && (typeof message.created === "object" ? message.created.low || message.created.high : message.created !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.created);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a NewApiKey message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.NewApiKey
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.NewApiKey & quorate.member.NewApiKey.$Shape} NewApiKey
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            NewApiKey.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.NewApiKey();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.name = value;
                            else
                                delete message.name;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.user = value;
                            else
                                delete message.user;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.hash = value;
                            else
                                delete message.hash;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.created = value;
                            else
                                delete message.created;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return NewApiKey;
        })();

        member.OwnPassword = (function() {

            /**
             * Properties of an OwnPassword.
             * @typedef {Object} quorate.member.OwnPassword.$Properties
             * @property {string|null} [name] OwnPassword name
             * @property {Uint8Array|null} [hash] OwnPassword hash
             * @property {number|Long|null} [revision] OwnPassword revision
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an OwnPassword.
             * @memberof quorate.member
             * @interface IOwnPassword
             * @augments quorate.member.OwnPassword.$Properties
             * @deprecated Use quorate.member.OwnPassword.$Properties instead.
             */

            /**
             * Shape of an OwnPassword.
             * @typedef {quorate.member.OwnPassword.$Properties} quorate.member.OwnPassword.$Shape
             */

            /**
             * Constructs a new OwnPassword.
             * @memberof quorate.member
             * @classdesc Represents an OwnPassword.
             * @constructor
             * @param {quorate.member.OwnPassword.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const OwnPassword = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * OwnPassword name.
             * @member {string} name
             * @memberof quorate.member.OwnPassword
             * @instance
             */
            OwnPassword.prototype.name = "";

            /**
             * OwnPassword hash.
             * @member {Uint8Array} hash
             * @memberof quorate.member.OwnPassword
             * @instance
             */
            OwnPassword.prototype.hash = $util.newBuffer([]);

            /**
             * OwnPassword revision.
             * @member {number|Long} revision
             * @memberof quorate.member.OwnPassword
             * @instance
             */
            OwnPassword.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified OwnPassword message. Does not implicitly {@link quorate.member.OwnPassword.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.OwnPassword
             * @static
             * @param {quorate.member.OwnPassword.$Properties} message OwnPassword message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            OwnPassword.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.name != null && $Object.hasOwnProperty.call(message, "name") && message.name !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.name);
                if (message.hash != null && $Object.hasOwnProperty.call(message, "hash") && message.hash.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.hash);
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.revision);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an OwnPassword message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.OwnPassword
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.OwnPassword & quorate.member.OwnPassword.$Shape} OwnPassword
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            OwnPassword.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.OwnPassword();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.name = value;
                            else
                                delete message.name;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.hash = value;
                            else
                                delete message.hash;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.revision = value;
                            else
                                delete message.revision;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return OwnPassword;
        })();

        member.AuthTokenUse = (function() {

            /**
             * Properties of an AuthTokenUse.
             * @typedef {Object} quorate.member.AuthTokenUse.$Properties
             * @property {number|Long|null} [index] AuthTokenUse index
             * @property {number|Long|null} [now] AuthTokenUse now
             * @property {number|Long|null} [expires] AuthTokenUse expires
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an AuthTokenUse.
             * @memberof quorate.member
             * @interface IAuthTokenUse
             * @augments quorate.member.AuthTokenUse.$Properties
             * @deprecated Use quorate.member.AuthTokenUse.$Properties instead.
             */

            /**
             * Shape of an AuthTokenUse.
             * @typedef {quorate.member.AuthTokenUse.$Properties} quorate.member.AuthTokenUse.$Shape
             */

            /**
             * Constructs a new AuthTokenUse.
             * @memberof quorate.member
             * @classdesc Represents an AuthTokenUse.
             * @constructor
             * @param {quorate.member.AuthTokenUse.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const AuthTokenUse = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * AuthTokenUse index.
             * @member {number|Long} index
             * @memberof quorate.member.AuthTokenUse
             * @instance
             */
            AuthTokenUse.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * AuthTokenUse now.
             * @member {number|Long} now
             * @memberof quorate.member.AuthTokenUse
             * @instance
             */
            AuthTokenUse.prototype.now = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * AuthTokenUse expires.
             * @member {number|Long} expires
             * @memberof quorate.member.AuthTokenUse
             * @instance
             */
            AuthTokenUse.prototype.expires = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified AuthTokenUse message. Does not implicitly {@link quorate.member.AuthTokenUse.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.AuthTokenUse
             * @static
             * @param {quorate.member.AuthTokenUse.$Properties} message AuthTokenUse message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            AuthTokenUse.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.index);
                if (message.now != null && $Object.hasOwnProperty.call(message, "now") && (typeof message.now === "object" ? message.now.low || message.now.high : message.now !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.now);
                if (message.expires != null && $Object.hasOwnProperty.call(message, "expires") && (typeof message.expires === "object" ? message.expires.low || message.expires.high : message.expires !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.expires);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an AuthTokenUse message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.AuthTokenUse
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.AuthTokenUse & quorate.member.AuthTokenUse.$Shape} AuthTokenUse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            AuthTokenUse.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.AuthTokenUse();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.index = value;
                            else
                                delete message.index;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.now = value;
                            else
                                delete message.now;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.expires = value;
                            else
                                delete message.expires;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return AuthTokenUse;
        })();

        member.CallBatch = (function() {

            /**
             * Properties of a CallBatch.
             * @typedef {Object} quorate.member.CallBatch.$Properties
             * @property {Array.<quorate.member.Call.$Properties>|null} [calls] CallBatch calls
             * @property {number|null} [acceptBytes] CallBatch acceptBytes
             * @property {Array.<quorate.member.EdgeCount.$Properties>|null} [counts] CallBatch counts
             * @property {number|null} [limited] CallBatch limited
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a CallBatch.
             * @memberof quorate.member
             * @interface ICallBatch
             * @augments quorate.member.CallBatch.$Properties
             * @deprecated Use quorate.member.CallBatch.$Properties instead.
             */

            /**
             * Shape of a CallBatch.
             * @typedef {quorate.member.CallBatch.$Properties} quorate.member.CallBatch.$Shape
             */

            /**
             * Constructs a new CallBatch.
             * @memberof quorate.member
             * @classdesc Represents a CallBatch.
             * @constructor
             * @param {quorate.member.CallBatch.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const CallBatch = function (properties) {
                this.calls = [];
                this.counts = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * CallBatch calls.
             * @member {Array.<quorate.member.Call.$Properties>} calls
             * @memberof quorate.member.CallBatch
             * @instance
             */
            CallBatch.prototype.calls = $util.emptyArray;

            /**
             * CallBatch acceptBytes.
             * @member {number} acceptBytes
             * @memberof quorate.member.CallBatch
             * @instance
             */
            CallBatch.prototype.acceptBytes = 0;

            /**
             * CallBatch counts.
             * @member {Array.<quorate.member.EdgeCount.$Properties>} counts
             * @memberof quorate.member.CallBatch
             * @instance
             */
            CallBatch.prototype.counts = $util.emptyArray;

            /**
             * CallBatch limited.
             * @member {number} limited
             * @memberof quorate.member.CallBatch
             * @instance
             */
            CallBatch.prototype.limited = 0;

            /**
             * Encodes the specified CallBatch message. Does not implicitly {@link quorate.member.CallBatch.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.CallBatch
             * @static
             * @param {quorate.member.CallBatch.$Properties} message CallBatch message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            CallBatch.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.calls != null && message.calls.length)
                    for (let i = 0; i < message.calls.length; ++i)
                        $root.quorate.member.Call.encode(message.calls[i], writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                if (message.acceptBytes != null && $Object.hasOwnProperty.call(message, "acceptBytes") && message.acceptBytes !== 0)
                    writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.acceptBytes);
                if (message.counts != null && message.counts.length)
                    for (let i = 0; i < message.counts.length; ++i)
                        $root.quorate.member.EdgeCount.encode(message.counts[i], writer.uint32(/* id 40, wireType 2 =*/322).fork(), _depth + 1).ldelim();
                if (message.limited != null && $Object.hasOwnProperty.call(message, "limited") && message.limited !== 0)
                    writer.uint32(/* id 41, wireType 0 =*/328).uint32(message.limited);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a CallBatch message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.CallBatch
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.CallBatch & quorate.member.CallBatch.$Shape} CallBatch
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            CallBatch.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.CallBatch();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if (!(message.calls && message.calls.length))
                                message.calls = [];
                            message.calls.push($root.quorate.member.Call.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.acceptBytes = value;
                            else
                                delete message.acceptBytes;
                            continue;
                        }
                    case 40: {
                            if (wireType !== 2)
                                break;
                            if (!(message.counts && message.counts.length))
                                message.counts = [];
                            message.counts.push($root.quorate.member.EdgeCount.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 41: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.limited = value;
                            else
                                delete message.limited;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return CallBatch;
        })();

        member.EdgeCount = (function() {

            /**
             * Properties of an EdgeCount.
             * @typedef {Object} quorate.member.EdgeCount.$Properties
             * @property {string|null} [path] EdgeCount path
             * @property {number|null} [status] EdgeCount status
             * @property {number|null} [count] EdgeCount count
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an EdgeCount.
             * @memberof quorate.member
             * @interface IEdgeCount
             * @augments quorate.member.EdgeCount.$Properties
             * @deprecated Use quorate.member.EdgeCount.$Properties instead.
             */

            /**
             * Shape of an EdgeCount.
             * @typedef {quorate.member.EdgeCount.$Properties} quorate.member.EdgeCount.$Shape
             */

            /**
             * Constructs a new EdgeCount.
             * @memberof quorate.member
             * @classdesc Represents an EdgeCount.
             * @constructor
             * @param {quorate.member.EdgeCount.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const EdgeCount = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * EdgeCount path.
             * @member {string} path
             * @memberof quorate.member.EdgeCount
             * @instance
             */
            EdgeCount.prototype.path = "";

            /**
             * EdgeCount status.
             * @member {number} status
             * @memberof quorate.member.EdgeCount
             * @instance
             */
            EdgeCount.prototype.status = 0;

            /**
             * EdgeCount count.
             * @member {number} count
             * @memberof quorate.member.EdgeCount
             * @instance
             */
            EdgeCount.prototype.count = 0;

            /**
             * Encodes the specified EdgeCount message. Does not implicitly {@link quorate.member.EdgeCount.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.EdgeCount
             * @static
             * @param {quorate.member.EdgeCount.$Properties} message EdgeCount message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            EdgeCount.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.path != null && $Object.hasOwnProperty.call(message, "path") && message.path !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.path);
                if (message.status != null && $Object.hasOwnProperty.call(message, "status") && message.status !== 0)
                    writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.status);
                if (message.count != null && $Object.hasOwnProperty.call(message, "count") && message.count !== 0)
                    writer.uint32(/* id 3, wireType 0 =*/24).uint32(message.count);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an EdgeCount message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.EdgeCount
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.EdgeCount & quorate.member.EdgeCount.$Shape} EdgeCount
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            EdgeCount.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.EdgeCount();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.path = value;
                            else
                                delete message.path;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.status = value;
                            else
                                delete message.status;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.count = value;
                            else
                                delete message.count;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return EdgeCount;
        })();

        member.CallResponse = (function() {

            /**
             * Properties of a CallResponse.
             * @typedef {Object} quorate.member.CallResponse.$Properties
             * @property {number|null} [code] CallResponse code
             * @property {string|null} [message] CallResponse message
             * @property {Uint8Array|null} [body] CallResponse body
             * @property {Uint8Array|null} [next] CallResponse next
             * @property {boolean|null} [unknown] CallResponse unknown
             * @property {boolean|null} [recorded] CallResponse recorded
             * @property {boolean|null} [deferred] CallResponse deferred
             * @property {number|null} [size] CallResponse size
             * @property {boolean|null} [working] CallResponse working
             * @property {string|null} [reason] CallResponse reason
             * @property {number|null} [commitMs] CallResponse commitMs
             * @property {number|null} [readIndexMs] CallResponse readIndexMs
             * @property {number|null} [applyMs] CallResponse applyMs
             * @property {number|null} [minRevisionMs] CallResponse minRevisionMs
             * @property {string|null} [user] CallResponse user
             * @property {number|null} [successor] CallResponse successor
             * @property {boolean|null} [stale] CallResponse stale
             * @property {number|null} [retryAfterMs] CallResponse retryAfterMs
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a CallResponse.
             * @memberof quorate.member
             * @interface ICallResponse
             * @augments quorate.member.CallResponse.$Properties
             * @deprecated Use quorate.member.CallResponse.$Properties instead.
             */

            /**
             * Shape of a CallResponse.
             * @typedef {quorate.member.CallResponse.$Properties} quorate.member.CallResponse.$Shape
             */

            /**
             * Constructs a new CallResponse.
             * @memberof quorate.member
             * @classdesc Represents a CallResponse.
             * @constructor
             * @param {quorate.member.CallResponse.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const CallResponse = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * CallResponse code.
             * @member {number} code
             * @memberof quorate.member.CallResponse
             * @instance
             */
            CallResponse.prototype.code = 0;

            /**
             * CallResponse message.
             * @member {string} message
             * @memberof quorate.member.CallResponse
             * @instance
             */
            CallResponse.prototype.message = "";

            /**
             * CallResponse body.
             * @member {Uint8Array} body
             * @memberof quorate.member.CallResponse
             * @instance
             */
            CallResponse.prototype.body = $util.newBuffer([]);

            /**
             * CallResponse next.
             * @member {Uint8Array} next
             * @memberof quorate.member.CallResponse
             * @instance
             */
            CallResponse.prototype.next = $util.newBuffer([]);

            /**
             * CallResponse unknown.
             * @member {boolean} unknown
             * @memberof quorate.member.CallResponse
             * @instance
             */
            CallResponse.prototype.unknown = false;

            /**
             * CallResponse recorded.
             * @member {boolean} recorded
             * @memberof quorate.member.CallResponse
             * @instance
             */
            CallResponse.prototype.recorded = false;

            /**
             * CallResponse deferred.
             * @member {boolean} deferred
             * @memberof quorate.member.CallResponse
             * @instance
             */
            CallResponse.prototype.deferred = false;

            /**
             * CallResponse size.
             * @member {number} size
             * @memberof quorate.member.CallResponse
             * @instance
             */
            CallResponse.prototype.size = 0;

            /**
             * CallResponse working.
             * @member {boolean} working
             * @memberof quorate.member.CallResponse
             * @instance
             */
            CallResponse.prototype.working = false;

            /**
             * CallResponse reason.
             * @member {string} reason
             * @memberof quorate.member.CallResponse
             * @instance
             */
            CallResponse.prototype.reason = "";

            /**
             * CallResponse commitMs.
             * @member {number} commitMs
             * @memberof quorate.member.CallResponse
             * @instance
             */
            CallResponse.prototype.commitMs = 0;

            /**
             * CallResponse readIndexMs.
             * @member {number} readIndexMs
             * @memberof quorate.member.CallResponse
             * @instance
             */
            CallResponse.prototype.readIndexMs = 0;

            /**
             * CallResponse applyMs.
             * @member {number} applyMs
             * @memberof quorate.member.CallResponse
             * @instance
             */
            CallResponse.prototype.applyMs = 0;

            /**
             * CallResponse minRevisionMs.
             * @member {number} minRevisionMs
             * @memberof quorate.member.CallResponse
             * @instance
             */
            CallResponse.prototype.minRevisionMs = 0;

            /**
             * CallResponse user.
             * @member {string} user
             * @memberof quorate.member.CallResponse
             * @instance
             */
            CallResponse.prototype.user = "";

            /**
             * CallResponse successor.
             * @member {number} successor
             * @memberof quorate.member.CallResponse
             * @instance
             */
            CallResponse.prototype.successor = 0;

            /**
             * CallResponse stale.
             * @member {boolean} stale
             * @memberof quorate.member.CallResponse
             * @instance
             */
            CallResponse.prototype.stale = false;

            /**
             * CallResponse retryAfterMs.
             * @member {number} retryAfterMs
             * @memberof quorate.member.CallResponse
             * @instance
             */
            CallResponse.prototype.retryAfterMs = 0;

            /**
             * Encodes the specified CallResponse message. Does not implicitly {@link quorate.member.CallResponse.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.CallResponse
             * @static
             * @param {quorate.member.CallResponse.$Properties} message CallResponse message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            CallResponse.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.code != null && $Object.hasOwnProperty.call(message, "code") && message.code !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.code);
                if (message.message != null && $Object.hasOwnProperty.call(message, "message") && message.message !== "")
                    writer.uint32(/* id 2, wireType 2 =*/18).string(message.message);
                if (message.body != null && $Object.hasOwnProperty.call(message, "body") && message.body.length)
                    writer.uint32(/* id 3, wireType 2 =*/26).bytes(message.body);
                if (message.next != null && $Object.hasOwnProperty.call(message, "next") && message.next.length)
                    writer.uint32(/* id 4, wireType 2 =*/34).bytes(message.next);
                if (message.unknown != null && $Object.hasOwnProperty.call(message, "unknown") && message.unknown !== false)
                    writer.uint32(/* id 5, wireType 0 =*/40).bool(message.unknown);
                if (message.working != null && $Object.hasOwnProperty.call(message, "working") && message.working !== false)
                    writer.uint32(/* id 7, wireType 0 =*/56).bool(message.working);
                if (message.reason != null && $Object.hasOwnProperty.call(message, "reason") && message.reason !== "")
                    writer.uint32(/* id 8, wireType 2 =*/66).string(message.reason);
                if (message.deferred != null && $Object.hasOwnProperty.call(message, "deferred") && message.deferred !== false)
                    writer.uint32(/* id 9, wireType 0 =*/72).bool(message.deferred);
                if (message.size != null && $Object.hasOwnProperty.call(message, "size") && message.size !== 0)
                    writer.uint32(/* id 10, wireType 0 =*/80).uint32(message.size);
                if (message.recorded != null && $Object.hasOwnProperty.call(message, "recorded") && message.recorded !== false)
                    writer.uint32(/* id 11, wireType 0 =*/88).bool(message.recorded);
                if (message.commitMs != null && $Object.hasOwnProperty.call(message, "commitMs") && message.commitMs !== 0)
                    writer.uint32(/* id 40, wireType 0 =*/320).uint32(message.commitMs);
                if (message.readIndexMs != null && $Object.hasOwnProperty.call(message, "readIndexMs") && message.readIndexMs !== 0)
                    writer.uint32(/* id 41, wireType 0 =*/328).uint32(message.readIndexMs);
                if (message.applyMs != null && $Object.hasOwnProperty.call(message, "applyMs") && message.applyMs !== 0)
                    writer.uint32(/* id 42, wireType 0 =*/336).uint32(message.applyMs);
                if (message.minRevisionMs != null && $Object.hasOwnProperty.call(message, "minRevisionMs") && message.minRevisionMs !== 0)
                    writer.uint32(/* id 43, wireType 0 =*/344).uint32(message.minRevisionMs);
                if (message.user != null && $Object.hasOwnProperty.call(message, "user") && message.user !== "")
                    writer.uint32(/* id 44, wireType 2 =*/354).string(message.user);
                if (message.successor != null && $Object.hasOwnProperty.call(message, "successor") && message.successor !== 0)
                    writer.uint32(/* id 160, wireType 0 =*/1280).uint32(message.successor);
                if (message.stale != null && $Object.hasOwnProperty.call(message, "stale") && message.stale !== false)
                    writer.uint32(/* id 250, wireType 0 =*/2000).bool(message.stale);
                if (message.retryAfterMs != null && $Object.hasOwnProperty.call(message, "retryAfterMs") && message.retryAfterMs !== 0)
                    writer.uint32(/* id 251, wireType 0 =*/2008).uint32(message.retryAfterMs);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a CallResponse message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.CallResponse
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.CallResponse & quorate.member.CallResponse.$Shape} CallResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            CallResponse.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.CallResponse();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.code = value;
                            else
                                delete message.code;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.message = value;
                            else
                                delete message.message;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.body = value;
                            else
                                delete message.body;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.next = value;
                            else
                                delete message.next;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.unknown = value;
                            else
                                delete message.unknown;
                            continue;
                        }
                    case 11: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.recorded = value;
                            else
                                delete message.recorded;
                            continue;
                        }
                    case 9: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.deferred = value;
                            else
                                delete message.deferred;
                            continue;
                        }
                    case 10: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.size = value;
                            else
                                delete message.size;
                            continue;
                        }
                    case 7: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.working = value;
                            else
                                delete message.working;
                            continue;
                        }
                    case 8: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.reason = value;
                            else
                                delete message.reason;
                            continue;
                        }
                    case 40: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.commitMs = value;
                            else
                                delete message.commitMs;
                            continue;
                        }
                    case 41: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.readIndexMs = value;
                            else
                                delete message.readIndexMs;
                            continue;
                        }
                    case 42: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.applyMs = value;
                            else
                                delete message.applyMs;
                            continue;
                        }
                    case 43: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.minRevisionMs = value;
                            else
                                delete message.minRevisionMs;
                            continue;
                        }
                    case 44: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.user = value;
                            else
                                delete message.user;
                            continue;
                        }
                    case 160: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.successor = value;
                            else
                                delete message.successor;
                            continue;
                        }
                    case 250: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.stale = value;
                            else
                                delete message.stale;
                            continue;
                        }
                    case 251: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.retryAfterMs = value;
                            else
                                delete message.retryAfterMs;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return CallResponse;
        })();

        member.Continuation = (function() {

            /**
             * Properties of a Continuation.
             * @typedef {Object} quorate.member.Continuation.$Properties
             * @property {number|Long|null} [ticket] Continuation ticket
             * @property {Uint8Array|null} [request] Continuation request
             * @property {Uint8Array|null} [cursor] Continuation cursor
             * @property {number|Long|null} [cluster] Continuation cluster
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Continuation.
             * @memberof quorate.member
             * @interface IContinuation
             * @augments quorate.member.Continuation.$Properties
             * @deprecated Use quorate.member.Continuation.$Properties instead.
             */

            /**
             * Shape of a Continuation.
             * @typedef {quorate.member.Continuation.$Properties} quorate.member.Continuation.$Shape
             */

            /**
             * Constructs a new Continuation.
             * @memberof quorate.member
             * @classdesc Represents a Continuation.
             * @constructor
             * @param {quorate.member.Continuation.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Continuation = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Continuation ticket.
             * @member {number|Long} ticket
             * @memberof quorate.member.Continuation
             * @instance
             */
            Continuation.prototype.ticket = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Continuation request.
             * @member {Uint8Array} request
             * @memberof quorate.member.Continuation
             * @instance
             */
            Continuation.prototype.request = $util.newBuffer([]);

            /**
             * Continuation cursor.
             * @member {Uint8Array} cursor
             * @memberof quorate.member.Continuation
             * @instance
             */
            Continuation.prototype.cursor = $util.newBuffer([]);

            /**
             * Continuation cluster.
             * @member {number|Long} cluster
             * @memberof quorate.member.Continuation
             * @instance
             */
            Continuation.prototype.cluster = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified Continuation message. Does not implicitly {@link quorate.member.Continuation.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.Continuation
             * @static
             * @param {quorate.member.Continuation.$Properties} message Continuation message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Continuation.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.request != null && $Object.hasOwnProperty.call(message, "request") && message.request.length)
                    writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.request);
                if (message.cursor != null && $Object.hasOwnProperty.call(message, "cursor") && message.cursor.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.cursor);
                if (message.cluster != null && $Object.hasOwnProperty.call(message, "cluster") && (typeof message.cluster === "object" ? message.cluster.low || message.cluster.high : message.cluster !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.cluster);
                if (message.ticket != null && $Object.hasOwnProperty.call(message, "ticket") && (typeof message.ticket === "object" ? message.ticket.low || message.ticket.high : message.ticket !== 0))
                    writer.uint32(/* id 4, wireType 1 =*/33).fixed64(message.ticket);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Continuation message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.Continuation
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.Continuation & quorate.member.Continuation.$Shape} Continuation
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Continuation.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.Continuation();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 4: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.ticket = value;
                            else
                                delete message.ticket;
                            continue;
                        }
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.request = value;
                            else
                                delete message.request;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.cursor = value;
                            else
                                delete message.cursor;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.cluster = value;
                            else
                                delete message.cluster;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Continuation;
        })();

        member.ResponseBatch = (function() {

            /**
             * Properties of a ResponseBatch.
             * @typedef {Object} quorate.member.ResponseBatch.$Properties
             * @property {Array.<quorate.member.CallResponse.$Properties>|null} [responses] ResponseBatch responses
             * @property {string|null} [leader] ResponseBatch leader
             * @property {number|Long|null} [boot] ResponseBatch boot
             * @property {number|Long|null} [membersVersion] ResponseBatch membersVersion
             * @property {number|Long|null} [now] ResponseBatch now
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a ResponseBatch.
             * @memberof quorate.member
             * @interface IResponseBatch
             * @augments quorate.member.ResponseBatch.$Properties
             * @deprecated Use quorate.member.ResponseBatch.$Properties instead.
             */

            /**
             * Shape of a ResponseBatch.
             * @typedef {quorate.member.ResponseBatch.$Properties} quorate.member.ResponseBatch.$Shape
             */

            /**
             * Constructs a new ResponseBatch.
             * @memberof quorate.member
             * @classdesc Represents a ResponseBatch.
             * @constructor
             * @param {quorate.member.ResponseBatch.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const ResponseBatch = function (properties) {
                this.responses = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * ResponseBatch responses.
             * @member {Array.<quorate.member.CallResponse.$Properties>} responses
             * @memberof quorate.member.ResponseBatch
             * @instance
             */
            ResponseBatch.prototype.responses = $util.emptyArray;

            /**
             * ResponseBatch leader.
             * @member {string} leader
             * @memberof quorate.member.ResponseBatch
             * @instance
             */
            ResponseBatch.prototype.leader = "";

            /**
             * ResponseBatch boot.
             * @member {number|Long} boot
             * @memberof quorate.member.ResponseBatch
             * @instance
             */
            ResponseBatch.prototype.boot = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * ResponseBatch membersVersion.
             * @member {number|Long} membersVersion
             * @memberof quorate.member.ResponseBatch
             * @instance
             */
            ResponseBatch.prototype.membersVersion = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * ResponseBatch now.
             * @member {number|Long} now
             * @memberof quorate.member.ResponseBatch
             * @instance
             */
            ResponseBatch.prototype.now = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified ResponseBatch message. Does not implicitly {@link quorate.member.ResponseBatch.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.ResponseBatch
             * @static
             * @param {quorate.member.ResponseBatch.$Properties} message ResponseBatch message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            ResponseBatch.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.responses != null && message.responses.length)
                    for (let i = 0; i < message.responses.length; ++i)
                        $root.quorate.member.CallResponse.encode(message.responses[i], writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                if (message.leader != null && $Object.hasOwnProperty.call(message, "leader") && message.leader !== "")
                    writer.uint32(/* id 2, wireType 2 =*/18).string(message.leader);
                if (message.boot != null && $Object.hasOwnProperty.call(message, "boot") && (typeof message.boot === "object" ? message.boot.low || message.boot.high : message.boot !== 0))
                    writer.uint32(/* id 3, wireType 1 =*/25).fixed64(message.boot);
                if (message.membersVersion != null && $Object.hasOwnProperty.call(message, "membersVersion") && (typeof message.membersVersion === "object" ? message.membersVersion.low || message.membersVersion.high : message.membersVersion !== 0))
                    writer.uint32(/* id 10, wireType 0 =*/80).uint64(message.membersVersion);
                if (message.now != null && $Object.hasOwnProperty.call(message, "now") && (typeof message.now === "object" ? message.now.low || message.now.high : message.now !== 0))
                    writer.uint32(/* id 11, wireType 0 =*/88).uint64(message.now);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a ResponseBatch message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.ResponseBatch
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.ResponseBatch & quorate.member.ResponseBatch.$Shape} ResponseBatch
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            ResponseBatch.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.ResponseBatch();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if (!(message.responses && message.responses.length))
                                message.responses = [];
                            message.responses.push($root.quorate.member.CallResponse.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.leader = value;
                            else
                                delete message.leader;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.boot = value;
                            else
                                delete message.boot;
                            continue;
                        }
                    case 10: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.membersVersion = value;
                            else
                                delete message.membersVersion;
                            continue;
                        }
                    case 11: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.now = value;
                            else
                                delete message.now;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return ResponseBatch;
        })();

        member.Identity = (function() {

            /**
             * Properties of an Identity.
             * @typedef {Object} quorate.member.Identity.$Properties
             * @property {number|null} [version] Identity version
             * @property {string|null} [clusterName] Identity clusterName
             * @property {number|Long|null} [cluster] Identity cluster
             * @property {number|Long|null} [id] Identity id
             * @property {string|null} [name] Identity name
             * @property {boolean|null} [creator] Identity creator
             * @property {boolean|null} [restored] Identity restored
             * @property {number|Long|null} [incarnation] Identity incarnation
             * @property {number|Long|null} [generation] Identity generation
             * @property {number|Long|null} [origin] Identity origin
             * @property {Array.<quorate.member.FormerCluster.$Properties>|null} [formerClusters] Identity formerClusters
             * @property {Uint8Array|null} [sum] Identity sum
             * @property {Uint8Array|null} [restoredLeases] Identity restoredLeases
             * @property {number|null} [format] Identity format
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an Identity.
             * @memberof quorate.member
             * @interface IIdentity
             * @augments quorate.member.Identity.$Properties
             * @deprecated Use quorate.member.Identity.$Properties instead.
             */

            /**
             * Shape of an Identity.
             * @typedef {quorate.member.Identity.$Properties} quorate.member.Identity.$Shape
             */

            /**
             * Constructs a new Identity.
             * @memberof quorate.member
             * @classdesc Represents an Identity.
             * @constructor
             * @param {quorate.member.Identity.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Identity = function (properties) {
                this.formerClusters = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Identity version.
             * @member {number} version
             * @memberof quorate.member.Identity
             * @instance
             */
            Identity.prototype.version = 0;

            /**
             * Identity clusterName.
             * @member {string} clusterName
             * @memberof quorate.member.Identity
             * @instance
             */
            Identity.prototype.clusterName = "";

            /**
             * Identity cluster.
             * @member {number|Long} cluster
             * @memberof quorate.member.Identity
             * @instance
             */
            Identity.prototype.cluster = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Identity id.
             * @member {number|Long} id
             * @memberof quorate.member.Identity
             * @instance
             */
            Identity.prototype.id = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Identity name.
             * @member {string} name
             * @memberof quorate.member.Identity
             * @instance
             */
            Identity.prototype.name = "";

            /**
             * Identity creator.
             * @member {boolean} creator
             * @memberof quorate.member.Identity
             * @instance
             */
            Identity.prototype.creator = false;

            /**
             * Identity restored.
             * @member {boolean} restored
             * @memberof quorate.member.Identity
             * @instance
             */
            Identity.prototype.restored = false;

            /**
             * Identity incarnation.
             * @member {number|Long} incarnation
             * @memberof quorate.member.Identity
             * @instance
             */
            Identity.prototype.incarnation = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Identity generation.
             * @member {number|Long} generation
             * @memberof quorate.member.Identity
             * @instance
             */
            Identity.prototype.generation = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Identity origin.
             * @member {number|Long} origin
             * @memberof quorate.member.Identity
             * @instance
             */
            Identity.prototype.origin = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Identity formerClusters.
             * @member {Array.<quorate.member.FormerCluster.$Properties>} formerClusters
             * @memberof quorate.member.Identity
             * @instance
             */
            Identity.prototype.formerClusters = $util.emptyArray;

            /**
             * Identity sum.
             * @member {Uint8Array} sum
             * @memberof quorate.member.Identity
             * @instance
             */
            Identity.prototype.sum = $util.newBuffer([]);

            /**
             * Identity restoredLeases.
             * @member {Uint8Array} restoredLeases
             * @memberof quorate.member.Identity
             * @instance
             */
            Identity.prototype.restoredLeases = $util.newBuffer([]);

            /**
             * Identity format.
             * @member {number} format
             * @memberof quorate.member.Identity
             * @instance
             */
            Identity.prototype.format = 0;

            /**
             * Encodes the specified Identity message. Does not implicitly {@link quorate.member.Identity.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.Identity
             * @static
             * @param {quorate.member.Identity.$Properties} message Identity message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Identity.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.version != null && $Object.hasOwnProperty.call(message, "version") && message.version !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.version);
                if (message.clusterName != null && $Object.hasOwnProperty.call(message, "clusterName") && message.clusterName !== "")
                    writer.uint32(/* id 2, wireType 2 =*/18).string(message.clusterName);
                if (message.cluster != null && $Object.hasOwnProperty.call(message, "cluster") && (typeof message.cluster === "object" ? message.cluster.low || message.cluster.high : message.cluster !== 0))
                    writer.uint32(/* id 3, wireType 1 =*/25).fixed64(message.cluster);
                if (message.id != null && $Object.hasOwnProperty.call(message, "id") && (typeof message.id === "object" ? message.id.low || message.id.high : message.id !== 0))
                    writer.uint32(/* id 4, wireType 1 =*/33).fixed64(message.id);
                if (message.name != null && $Object.hasOwnProperty.call(message, "name") && message.name !== "")
                    writer.uint32(/* id 5, wireType 2 =*/42).string(message.name);
                if (message.creator != null && $Object.hasOwnProperty.call(message, "creator") && message.creator !== false)
                    writer.uint32(/* id 6, wireType 0 =*/48).bool(message.creator);
                if (message.restored != null && $Object.hasOwnProperty.call(message, "restored") && message.restored !== false)
                    writer.uint32(/* id 7, wireType 0 =*/56).bool(message.restored);
                if (message.incarnation != null && $Object.hasOwnProperty.call(message, "incarnation") && (typeof message.incarnation === "object" ? message.incarnation.low || message.incarnation.high : message.incarnation !== 0))
                    writer.uint32(/* id 10, wireType 1 =*/81).fixed64(message.incarnation);
                if (message.formerClusters != null && message.formerClusters.length)
                    for (let i = 0; i < message.formerClusters.length; ++i)
                        $root.quorate.member.FormerCluster.encode(message.formerClusters[i], writer.uint32(/* id 11, wireType 2 =*/90).fork(), _depth + 1).ldelim();
                if (message.generation != null && $Object.hasOwnProperty.call(message, "generation") && (typeof message.generation === "object" ? message.generation.low || message.generation.high : message.generation !== 0))
                    writer.uint32(/* id 50, wireType 0 =*/400).uint64(message.generation);
                if (message.origin != null && $Object.hasOwnProperty.call(message, "origin") && (typeof message.origin === "object" ? message.origin.low || message.origin.high : message.origin !== 0))
                    writer.uint32(/* id 51, wireType 1 =*/409).fixed64(message.origin);
                if (message.sum != null && $Object.hasOwnProperty.call(message, "sum") && message.sum.length)
                    writer.uint32(/* id 52, wireType 2 =*/418).bytes(message.sum);
                if (message.restoredLeases != null && $Object.hasOwnProperty.call(message, "restoredLeases") && message.restoredLeases.length)
                    writer.uint32(/* id 53, wireType 2 =*/426).bytes(message.restoredLeases);
                if (message.format != null && $Object.hasOwnProperty.call(message, "format") && message.format !== 0)
                    writer.uint32(/* id 90, wireType 0 =*/720).uint32(message.format);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an Identity message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.Identity
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.Identity & quorate.member.Identity.$Shape} Identity
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Identity.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.Identity();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.version = value;
                            else
                                delete message.version;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.clusterName = value;
                            else
                                delete message.clusterName;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.cluster = value;
                            else
                                delete message.cluster;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.id = value;
                            else
                                delete message.id;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.name = value;
                            else
                                delete message.name;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.creator = value;
                            else
                                delete message.creator;
                            continue;
                        }
                    case 7: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.restored = value;
                            else
                                delete message.restored;
                            continue;
                        }
                    case 10: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.incarnation = value;
                            else
                                delete message.incarnation;
                            continue;
                        }
                    case 50: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.generation = value;
                            else
                                delete message.generation;
                            continue;
                        }
                    case 51: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.origin = value;
                            else
                                delete message.origin;
                            continue;
                        }
                    case 11: {
                            if (wireType !== 2)
                                break;
                            if (!(message.formerClusters && message.formerClusters.length))
                                message.formerClusters = [];
                            message.formerClusters.push($root.quorate.member.FormerCluster.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 52: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.sum = value;
                            else
                                delete message.sum;
                            continue;
                        }
                    case 53: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.restoredLeases = value;
                            else
                                delete message.restoredLeases;
                            continue;
                        }
                    case 90: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.format = value;
                            else
                                delete message.format;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Identity;
        })();

        member.FormerCluster = (function() {

            /**
             * Properties of a FormerCluster.
             * @typedef {Object} quorate.member.FormerCluster.$Properties
             * @property {number|Long|null} [cluster] FormerCluster cluster
             * @property {Array.<quorate.member.Member.$Properties>|null} [unnotified] FormerCluster unnotified
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a FormerCluster.
             * @memberof quorate.member
             * @interface IFormerCluster
             * @augments quorate.member.FormerCluster.$Properties
             * @deprecated Use quorate.member.FormerCluster.$Properties instead.
             */

            /**
             * Shape of a FormerCluster.
             * @typedef {quorate.member.FormerCluster.$Properties} quorate.member.FormerCluster.$Shape
             */

            /**
             * Constructs a new FormerCluster.
             * @memberof quorate.member
             * @classdesc Represents a FormerCluster.
             * @constructor
             * @param {quorate.member.FormerCluster.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const FormerCluster = function (properties) {
                this.unnotified = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * FormerCluster cluster.
             * @member {number|Long} cluster
             * @memberof quorate.member.FormerCluster
             * @instance
             */
            FormerCluster.prototype.cluster = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * FormerCluster unnotified.
             * @member {Array.<quorate.member.Member.$Properties>} unnotified
             * @memberof quorate.member.FormerCluster
             * @instance
             */
            FormerCluster.prototype.unnotified = $util.emptyArray;

            /**
             * Encodes the specified FormerCluster message. Does not implicitly {@link quorate.member.FormerCluster.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.FormerCluster
             * @static
             * @param {quorate.member.FormerCluster.$Properties} message FormerCluster message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            FormerCluster.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.cluster != null && $Object.hasOwnProperty.call(message, "cluster") && (typeof message.cluster === "object" ? message.cluster.low || message.cluster.high : message.cluster !== 0))
                    writer.uint32(/* id 1, wireType 1 =*/9).fixed64(message.cluster);
                if (message.unnotified != null && message.unnotified.length)
                    for (let i = 0; i < message.unnotified.length; ++i)
                        $root.quorate.member.Member.encode(message.unnotified[i], writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a FormerCluster message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.FormerCluster
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.FormerCluster & quorate.member.FormerCluster.$Shape} FormerCluster
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            FormerCluster.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.FormerCluster();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.cluster = value;
                            else
                                delete message.cluster;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if (!(message.unnotified && message.unnotified.length))
                                message.unnotified = [];
                            message.unnotified.push($root.quorate.member.Member.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return FormerCluster;
        })();

        member.HardState = (function() {

            /**
             * Properties of a HardState.
             * @typedef {Object} quorate.member.HardState.$Properties
             * @property {number|Long|null} [term] HardState term
             * @property {number|Long|null} [vote] HardState vote
             * @property {number|Long|null} [lastLeader] HardState lastLeader
             * @property {number|Long|null} [commit] HardState commit
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a HardState.
             * @memberof quorate.member
             * @interface IHardState
             * @augments quorate.member.HardState.$Properties
             * @deprecated Use quorate.member.HardState.$Properties instead.
             */

            /**
             * Shape of a HardState.
             * @typedef {quorate.member.HardState.$Properties} quorate.member.HardState.$Shape
             */

            /**
             * Constructs a new HardState.
             * @memberof quorate.member
             * @classdesc Represents a HardState.
             * @constructor
             * @param {quorate.member.HardState.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const HardState = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * HardState term.
             * @member {number|Long} term
             * @memberof quorate.member.HardState
             * @instance
             */
            HardState.prototype.term = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * HardState vote.
             * @member {number|Long} vote
             * @memberof quorate.member.HardState
             * @instance
             */
            HardState.prototype.vote = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * HardState lastLeader.
             * @member {number|Long} lastLeader
             * @memberof quorate.member.HardState
             * @instance
             */
            HardState.prototype.lastLeader = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * HardState commit.
             * @member {number|Long} commit
             * @memberof quorate.member.HardState
             * @instance
             */
            HardState.prototype.commit = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified HardState message. Does not implicitly {@link quorate.member.HardState.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.HardState
             * @static
             * @param {quorate.member.HardState.$Properties} message HardState message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            HardState.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.term != null && $Object.hasOwnProperty.call(message, "term") && (typeof message.term === "object" ? message.term.low || message.term.high : message.term !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.term);
                if (message.vote != null && $Object.hasOwnProperty.call(message, "vote") && (typeof message.vote === "object" ? message.vote.low || message.vote.high : message.vote !== 0))
                    writer.uint32(/* id 2, wireType 1 =*/17).fixed64(message.vote);
                if (message.lastLeader != null && $Object.hasOwnProperty.call(message, "lastLeader") && (typeof message.lastLeader === "object" ? message.lastLeader.low || message.lastLeader.high : message.lastLeader !== 0))
                    writer.uint32(/* id 3, wireType 1 =*/25).fixed64(message.lastLeader);
                if (message.commit != null && $Object.hasOwnProperty.call(message, "commit") && (typeof message.commit === "object" ? message.commit.low || message.commit.high : message.commit !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.commit);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a HardState message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.HardState
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.HardState & quorate.member.HardState.$Shape} HardState
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            HardState.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.HardState();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.term = value;
                            else
                                delete message.term;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.vote = value;
                            else
                                delete message.vote;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.lastLeader = value;
                            else
                                delete message.lastLeader;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.commit = value;
                            else
                                delete message.commit;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return HardState;
        })();

        member.InitialMember = (function() {

            /**
             * Properties of an InitialMember.
             * @typedef {Object} quorate.member.InitialMember.$Properties
             * @property {string|null} [name] InitialMember name
             * @property {string|null} [object] InitialMember object
             * @property {string|null} [region] InitialMember region
             * @property {string|null} [clientUrl] InitialMember clientUrl
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an InitialMember.
             * @memberof quorate.member
             * @interface IInitialMember
             * @augments quorate.member.InitialMember.$Properties
             * @deprecated Use quorate.member.InitialMember.$Properties instead.
             */

            /**
             * Shape of an InitialMember.
             * @typedef {quorate.member.InitialMember.$Properties} quorate.member.InitialMember.$Shape
             */

            /**
             * Constructs a new InitialMember.
             * @memberof quorate.member
             * @classdesc Represents an InitialMember.
             * @constructor
             * @param {quorate.member.InitialMember.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const InitialMember = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * InitialMember name.
             * @member {string} name
             * @memberof quorate.member.InitialMember
             * @instance
             */
            InitialMember.prototype.name = "";

            /**
             * InitialMember object.
             * @member {string} object
             * @memberof quorate.member.InitialMember
             * @instance
             */
            InitialMember.prototype.object = "";

            /**
             * InitialMember region.
             * @member {string} region
             * @memberof quorate.member.InitialMember
             * @instance
             */
            InitialMember.prototype.region = "";

            /**
             * InitialMember clientUrl.
             * @member {string} clientUrl
             * @memberof quorate.member.InitialMember
             * @instance
             */
            InitialMember.prototype.clientUrl = "";

            /**
             * Encodes the specified InitialMember message. Does not implicitly {@link quorate.member.InitialMember.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.InitialMember
             * @static
             * @param {quorate.member.InitialMember.$Properties} message InitialMember message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            InitialMember.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.name != null && $Object.hasOwnProperty.call(message, "name") && message.name !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.name);
                if (message.object != null && $Object.hasOwnProperty.call(message, "object") && message.object !== "")
                    writer.uint32(/* id 2, wireType 2 =*/18).string(message.object);
                if (message.region != null && $Object.hasOwnProperty.call(message, "region") && message.region !== "")
                    writer.uint32(/* id 3, wireType 2 =*/26).string(message.region);
                if (message.clientUrl != null && $Object.hasOwnProperty.call(message, "clientUrl") && message.clientUrl !== "")
                    writer.uint32(/* id 4, wireType 2 =*/34).string(message.clientUrl);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an InitialMember message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.InitialMember
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.InitialMember & quorate.member.InitialMember.$Shape} InitialMember
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            InitialMember.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.InitialMember();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.name = value;
                            else
                                delete message.name;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.object = value;
                            else
                                delete message.object;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.region = value;
                            else
                                delete message.region;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.clientUrl = value;
                            else
                                delete message.clientUrl;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return InitialMember;
        })();

        member.CreateRequest = (function() {

            /**
             * Properties of a CreateRequest.
             * @typedef {Object} quorate.member.CreateRequest.$Properties
             * @property {string|null} [cluster] CreateRequest cluster
             * @property {Array.<quorate.member.InitialMember.$Properties>|null} [initialMembers] CreateRequest initialMembers
             * @property {quorate.member.Restored.$Properties|null} [restored] CreateRequest restored
             * @property {number|Long|null} [id] CreateRequest id
             * @property {number|Long|null} [generation] CreateRequest generation
             * @property {string|null} [pinnedTo] CreateRequest pinnedTo
             * @property {number|null} [maxFormat] CreateRequest maxFormat
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a CreateRequest.
             * @memberof quorate.member
             * @interface ICreateRequest
             * @augments quorate.member.CreateRequest.$Properties
             * @deprecated Use quorate.member.CreateRequest.$Properties instead.
             */

            /**
             * Shape of a CreateRequest.
             * @typedef {quorate.member.CreateRequest.$Properties} quorate.member.CreateRequest.$Shape
             */

            /**
             * Constructs a new CreateRequest.
             * @memberof quorate.member
             * @classdesc Represents a CreateRequest.
             * @constructor
             * @param {quorate.member.CreateRequest.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const CreateRequest = function (properties) {
                this.initialMembers = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * CreateRequest cluster.
             * @member {string} cluster
             * @memberof quorate.member.CreateRequest
             * @instance
             */
            CreateRequest.prototype.cluster = "";

            /**
             * CreateRequest initialMembers.
             * @member {Array.<quorate.member.InitialMember.$Properties>} initialMembers
             * @memberof quorate.member.CreateRequest
             * @instance
             */
            CreateRequest.prototype.initialMembers = $util.emptyArray;

            /**
             * CreateRequest restored.
             * @member {quorate.member.Restored.$Properties|null|undefined} restored
             * @memberof quorate.member.CreateRequest
             * @instance
             */
            CreateRequest.prototype.restored = null;

            /**
             * CreateRequest id.
             * @member {number|Long} id
             * @memberof quorate.member.CreateRequest
             * @instance
             */
            CreateRequest.prototype.id = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * CreateRequest generation.
             * @member {number|Long} generation
             * @memberof quorate.member.CreateRequest
             * @instance
             */
            CreateRequest.prototype.generation = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * CreateRequest pinnedTo.
             * @member {string} pinnedTo
             * @memberof quorate.member.CreateRequest
             * @instance
             */
            CreateRequest.prototype.pinnedTo = "";

            /**
             * CreateRequest maxFormat.
             * @member {number} maxFormat
             * @memberof quorate.member.CreateRequest
             * @instance
             */
            CreateRequest.prototype.maxFormat = 0;

            /**
             * Encodes the specified CreateRequest message. Does not implicitly {@link quorate.member.CreateRequest.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.CreateRequest
             * @static
             * @param {quorate.member.CreateRequest.$Properties} message CreateRequest message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            CreateRequest.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.cluster != null && $Object.hasOwnProperty.call(message, "cluster") && message.cluster !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.cluster);
                if (message.initialMembers != null && message.initialMembers.length)
                    for (let i = 0; i < message.initialMembers.length; ++i)
                        $root.quorate.member.InitialMember.encode(message.initialMembers[i], writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.restored != null && $Object.hasOwnProperty.call(message, "restored"))
                    $root.quorate.member.Restored.encode(message.restored, writer.uint32(/* id 20, wireType 2 =*/162).fork(), _depth + 1).ldelim();
                if (message.id != null && $Object.hasOwnProperty.call(message, "id") && (typeof message.id === "object" ? message.id.low || message.id.high : message.id !== 0))
                    writer.uint32(/* id 50, wireType 1 =*/401).fixed64(message.id);
                if (message.generation != null && $Object.hasOwnProperty.call(message, "generation") && (typeof message.generation === "object" ? message.generation.low || message.generation.high : message.generation !== 0))
                    writer.uint32(/* id 51, wireType 0 =*/408).uint64(message.generation);
                if (message.maxFormat != null && $Object.hasOwnProperty.call(message, "maxFormat") && message.maxFormat !== 0)
                    writer.uint32(/* id 120, wireType 0 =*/960).uint32(message.maxFormat);
                if (message.pinnedTo != null && $Object.hasOwnProperty.call(message, "pinnedTo") && message.pinnedTo !== "")
                    writer.uint32(/* id 150, wireType 2 =*/1202).string(message.pinnedTo);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a CreateRequest message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.CreateRequest
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.CreateRequest & quorate.member.CreateRequest.$Shape} CreateRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            CreateRequest.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.CreateRequest();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.cluster = value;
                            else
                                delete message.cluster;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if (!(message.initialMembers && message.initialMembers.length))
                                message.initialMembers = [];
                            message.initialMembers.push($root.quorate.member.InitialMember.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 20: {
                            if (wireType !== 2)
                                break;
                            message.restored = $root.quorate.member.Restored.decode(reader, reader.size(), $undefined, _depth + 1, message.restored);
                            continue;
                        }
                    case 50: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.id = value;
                            else
                                delete message.id;
                            continue;
                        }
                    case 51: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.generation = value;
                            else
                                delete message.generation;
                            continue;
                        }
                    case 150: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.pinnedTo = value;
                            else
                                delete message.pinnedTo;
                            continue;
                        }
                    case 120: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.maxFormat = value;
                            else
                                delete message.maxFormat;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return CreateRequest;
        })();

        member.Entry = (function() {

            /**
             * Properties of an Entry.
             * @typedef {Object} quorate.member.Entry.$Properties
             * @property {number|Long|null} [term] Entry term
             * @property {number|Long|null} [index] Entry index
             * @property {number|null} [type] Entry type
             * @property {Uint8Array|null} [data] Entry data
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an Entry.
             * @memberof quorate.member
             * @interface IEntry
             * @augments quorate.member.Entry.$Properties
             * @deprecated Use quorate.member.Entry.$Properties instead.
             */

            /**
             * Shape of an Entry.
             * @typedef {quorate.member.Entry.$Properties} quorate.member.Entry.$Shape
             */

            /**
             * Constructs a new Entry.
             * @memberof quorate.member
             * @classdesc Represents an Entry.
             * @constructor
             * @param {quorate.member.Entry.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Entry = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Entry term.
             * @member {number|Long} term
             * @memberof quorate.member.Entry
             * @instance
             */
            Entry.prototype.term = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Entry index.
             * @member {number|Long} index
             * @memberof quorate.member.Entry
             * @instance
             */
            Entry.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Entry type.
             * @member {number} type
             * @memberof quorate.member.Entry
             * @instance
             */
            Entry.prototype.type = 0;

            /**
             * Entry data.
             * @member {Uint8Array} data
             * @memberof quorate.member.Entry
             * @instance
             */
            Entry.prototype.data = $util.newBuffer([]);

            /**
             * Encodes the specified Entry message. Does not implicitly {@link quorate.member.Entry.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.Entry
             * @static
             * @param {quorate.member.Entry.$Properties} message Entry message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Entry.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.term != null && $Object.hasOwnProperty.call(message, "term") && (typeof message.term === "object" ? message.term.low || message.term.high : message.term !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.term);
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.index);
                if (message.type != null && $Object.hasOwnProperty.call(message, "type") && message.type !== 0)
                    writer.uint32(/* id 3, wireType 0 =*/24).uint32(message.type);
                if (message.data != null && $Object.hasOwnProperty.call(message, "data") && message.data.length)
                    writer.uint32(/* id 4, wireType 2 =*/34).bytes(message.data);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an Entry message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.Entry
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.Entry & quorate.member.Entry.$Shape} Entry
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Entry.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.Entry();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.term = value;
                            else
                                delete message.term;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.index = value;
                            else
                                delete message.index;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.type = value;
                            else
                                delete message.type;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.data = value;
                            else
                                delete message.data;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Entry;
        })();

        member.LogRow = (function() {

            /**
             * Properties of a LogRow.
             * @typedef {Object} quorate.member.LogRow.$Properties
             * @property {number|null} [version] LogRow version
             * @property {Array.<quorate.member.Entry.$Properties>|null} [entries] LogRow entries
             * @property {number|Long|null} [commit] LogRow commit
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a LogRow.
             * @memberof quorate.member
             * @interface ILogRow
             * @augments quorate.member.LogRow.$Properties
             * @deprecated Use quorate.member.LogRow.$Properties instead.
             */

            /**
             * Shape of a LogRow.
             * @typedef {quorate.member.LogRow.$Properties} quorate.member.LogRow.$Shape
             */

            /**
             * Constructs a new LogRow.
             * @memberof quorate.member
             * @classdesc Represents a LogRow.
             * @constructor
             * @param {quorate.member.LogRow.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const LogRow = function (properties) {
                this.entries = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * LogRow version.
             * @member {number} version
             * @memberof quorate.member.LogRow
             * @instance
             */
            LogRow.prototype.version = 0;

            /**
             * LogRow entries.
             * @member {Array.<quorate.member.Entry.$Properties>} entries
             * @memberof quorate.member.LogRow
             * @instance
             */
            LogRow.prototype.entries = $util.emptyArray;

            /**
             * LogRow commit.
             * @member {number|Long} commit
             * @memberof quorate.member.LogRow
             * @instance
             */
            LogRow.prototype.commit = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified LogRow message. Does not implicitly {@link quorate.member.LogRow.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.LogRow
             * @static
             * @param {quorate.member.LogRow.$Properties} message LogRow message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            LogRow.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.version != null && $Object.hasOwnProperty.call(message, "version") && message.version !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.version);
                if (message.entries != null && message.entries.length)
                    for (let i = 0; i < message.entries.length; ++i)
                        $root.quorate.member.Entry.encode(message.entries[i], writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.commit != null && $Object.hasOwnProperty.call(message, "commit") && (typeof message.commit === "object" ? message.commit.low || message.commit.high : message.commit !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.commit);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a LogRow message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.LogRow
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.LogRow & quorate.member.LogRow.$Shape} LogRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            LogRow.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.LogRow();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.version = value;
                            else
                                delete message.version;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if (!(message.entries && message.entries.length))
                                message.entries = [];
                            message.entries.push($root.quorate.member.Entry.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.commit = value;
                            else
                                delete message.commit;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return LogRow;
        })();

        member.ConfState = (function() {

            /**
             * Properties of a ConfState.
             * @typedef {Object} quorate.member.ConfState.$Properties
             * @property {Array.<number|Long>|null} [voters] ConfState voters
             * @property {Array.<number|Long>|null} [learners] ConfState learners
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a ConfState.
             * @memberof quorate.member
             * @interface IConfState
             * @augments quorate.member.ConfState.$Properties
             * @deprecated Use quorate.member.ConfState.$Properties instead.
             */

            /**
             * Shape of a ConfState.
             * @typedef {quorate.member.ConfState.$Properties} quorate.member.ConfState.$Shape
             */

            /**
             * Constructs a new ConfState.
             * @memberof quorate.member
             * @classdesc Represents a ConfState.
             * @constructor
             * @param {quorate.member.ConfState.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const ConfState = function (properties) {
                this.voters = [];
                this.learners = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * ConfState voters.
             * @member {Array.<number|Long>} voters
             * @memberof quorate.member.ConfState
             * @instance
             */
            ConfState.prototype.voters = $util.emptyArray;

            /**
             * ConfState learners.
             * @member {Array.<number|Long>} learners
             * @memberof quorate.member.ConfState
             * @instance
             */
            ConfState.prototype.learners = $util.emptyArray;

            /**
             * Encodes the specified ConfState message. Does not implicitly {@link quorate.member.ConfState.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.ConfState
             * @static
             * @param {quorate.member.ConfState.$Properties} message ConfState message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            ConfState.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.voters != null && message.voters.length)
                    writer.uint32(/* id 1, wireType 2 =*/10).fixed64s(message.voters);
                if (message.learners != null && message.learners.length)
                    writer.uint32(/* id 3, wireType 2 =*/26).fixed64s(message.learners);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a ConfState message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.ConfState
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.ConfState & quorate.member.ConfState.$Shape} ConfState
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            ConfState.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.ConfState();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType === 2) {
                                if (!(message.voters && message.voters.length))
                                    message.voters = [];
                                reader.fixed64s(message.voters);
                                continue;
                            }
                            if (wireType !== 1)
                                break;
                            if (!(message.voters && message.voters.length))
                                message.voters = [];
                            message.voters.push(reader.fixed64());
                            continue;
                        }
                    case 3: {
                            if (wireType === 2) {
                                if (!(message.learners && message.learners.length))
                                    message.learners = [];
                                reader.fixed64s(message.learners);
                                continue;
                            }
                            if (wireType !== 1)
                                break;
                            if (!(message.learners && message.learners.length))
                                message.learners = [];
                            message.learners.push(reader.fixed64());
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return ConfState;
        })();

        member.SnapshotMeta = (function() {

            /**
             * Properties of a SnapshotMeta.
             * @typedef {Object} quorate.member.SnapshotMeta.$Properties
             * @property {number|Long|null} [index] SnapshotMeta index
             * @property {number|Long|null} [term] SnapshotMeta term
             * @property {quorate.member.ConfState.$Properties|null} [conf] SnapshotMeta conf
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a SnapshotMeta.
             * @memberof quorate.member
             * @interface ISnapshotMeta
             * @augments quorate.member.SnapshotMeta.$Properties
             * @deprecated Use quorate.member.SnapshotMeta.$Properties instead.
             */

            /**
             * Shape of a SnapshotMeta.
             * @typedef {quorate.member.SnapshotMeta.$Properties} quorate.member.SnapshotMeta.$Shape
             */

            /**
             * Constructs a new SnapshotMeta.
             * @memberof quorate.member
             * @classdesc Represents a SnapshotMeta.
             * @constructor
             * @param {quorate.member.SnapshotMeta.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const SnapshotMeta = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * SnapshotMeta index.
             * @member {number|Long} index
             * @memberof quorate.member.SnapshotMeta
             * @instance
             */
            SnapshotMeta.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SnapshotMeta term.
             * @member {number|Long} term
             * @memberof quorate.member.SnapshotMeta
             * @instance
             */
            SnapshotMeta.prototype.term = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SnapshotMeta conf.
             * @member {quorate.member.ConfState.$Properties|null|undefined} conf
             * @memberof quorate.member.SnapshotMeta
             * @instance
             */
            SnapshotMeta.prototype.conf = null;

            /**
             * Encodes the specified SnapshotMeta message. Does not implicitly {@link quorate.member.SnapshotMeta.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.SnapshotMeta
             * @static
             * @param {quorate.member.SnapshotMeta.$Properties} message SnapshotMeta message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            SnapshotMeta.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.index);
                if (message.term != null && $Object.hasOwnProperty.call(message, "term") && (typeof message.term === "object" ? message.term.low || message.term.high : message.term !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.term);
                if (message.conf != null && $Object.hasOwnProperty.call(message, "conf"))
                    $root.quorate.member.ConfState.encode(message.conf, writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a SnapshotMeta message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.SnapshotMeta
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.SnapshotMeta & quorate.member.SnapshotMeta.$Shape} SnapshotMeta
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            SnapshotMeta.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.SnapshotMeta();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.index = value;
                            else
                                delete message.index;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.term = value;
                            else
                                delete message.term;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            message.conf = $root.quorate.member.ConfState.decode(reader, reader.size(), $undefined, _depth + 1, message.conf);
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return SnapshotMeta;
        })();

        member.RaftMessage = (function() {

            /**
             * Properties of a RaftMessage.
             * @typedef {Object} quorate.member.RaftMessage.$Properties
             * @property {number|null} [type] RaftMessage type
             * @property {number|Long|null} [to] RaftMessage to
             * @property {number|Long|null} [from] RaftMessage from
             * @property {number|Long|null} [term] RaftMessage term
             * @property {number|Long|null} [logTerm] RaftMessage logTerm
             * @property {number|Long|null} [index] RaftMessage index
             * @property {Array.<quorate.member.Entry.$Properties>|null} [entries] RaftMessage entries
             * @property {number|Long|null} [commit] RaftMessage commit
             * @property {quorate.member.SnapshotMeta.$Properties|null} [snapshot] RaftMessage snapshot
             * @property {boolean|null} [reject] RaftMessage reject
             * @property {number|Long|null} [rejectHint] RaftMessage rejectHint
             * @property {Uint8Array|null} [context] RaftMessage context
             * @property {number|Long|null} [committable] RaftMessage committable
             * @property {number|Long|null} [incarnation] RaftMessage incarnation
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a RaftMessage.
             * @memberof quorate.member
             * @interface IRaftMessage
             * @augments quorate.member.RaftMessage.$Properties
             * @deprecated Use quorate.member.RaftMessage.$Properties instead.
             */

            /**
             * Shape of a RaftMessage.
             * @typedef {quorate.member.RaftMessage.$Properties} quorate.member.RaftMessage.$Shape
             */

            /**
             * Constructs a new RaftMessage.
             * @memberof quorate.member
             * @classdesc Represents a RaftMessage.
             * @constructor
             * @param {quorate.member.RaftMessage.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const RaftMessage = function (properties) {
                this.entries = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * RaftMessage type.
             * @member {number} type
             * @memberof quorate.member.RaftMessage
             * @instance
             */
            RaftMessage.prototype.type = 0;

            /**
             * RaftMessage to.
             * @member {number|Long} to
             * @memberof quorate.member.RaftMessage
             * @instance
             */
            RaftMessage.prototype.to = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftMessage from.
             * @member {number|Long} from
             * @memberof quorate.member.RaftMessage
             * @instance
             */
            RaftMessage.prototype.from = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftMessage term.
             * @member {number|Long} term
             * @memberof quorate.member.RaftMessage
             * @instance
             */
            RaftMessage.prototype.term = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftMessage logTerm.
             * @member {number|Long} logTerm
             * @memberof quorate.member.RaftMessage
             * @instance
             */
            RaftMessage.prototype.logTerm = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftMessage index.
             * @member {number|Long} index
             * @memberof quorate.member.RaftMessage
             * @instance
             */
            RaftMessage.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftMessage entries.
             * @member {Array.<quorate.member.Entry.$Properties>} entries
             * @memberof quorate.member.RaftMessage
             * @instance
             */
            RaftMessage.prototype.entries = $util.emptyArray;

            /**
             * RaftMessage commit.
             * @member {number|Long} commit
             * @memberof quorate.member.RaftMessage
             * @instance
             */
            RaftMessage.prototype.commit = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftMessage snapshot.
             * @member {quorate.member.SnapshotMeta.$Properties|null|undefined} snapshot
             * @memberof quorate.member.RaftMessage
             * @instance
             */
            RaftMessage.prototype.snapshot = null;

            /**
             * RaftMessage reject.
             * @member {boolean} reject
             * @memberof quorate.member.RaftMessage
             * @instance
             */
            RaftMessage.prototype.reject = false;

            /**
             * RaftMessage rejectHint.
             * @member {number|Long} rejectHint
             * @memberof quorate.member.RaftMessage
             * @instance
             */
            RaftMessage.prototype.rejectHint = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftMessage context.
             * @member {Uint8Array} context
             * @memberof quorate.member.RaftMessage
             * @instance
             */
            RaftMessage.prototype.context = $util.newBuffer([]);

            /**
             * RaftMessage committable.
             * @member {number|Long} committable
             * @memberof quorate.member.RaftMessage
             * @instance
             */
            RaftMessage.prototype.committable = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftMessage incarnation.
             * @member {number|Long} incarnation
             * @memberof quorate.member.RaftMessage
             * @instance
             */
            RaftMessage.prototype.incarnation = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified RaftMessage message. Does not implicitly {@link quorate.member.RaftMessage.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.RaftMessage
             * @static
             * @param {quorate.member.RaftMessage.$Properties} message RaftMessage message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            RaftMessage.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.type != null && $Object.hasOwnProperty.call(message, "type") && message.type !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.type);
                if (message.to != null && $Object.hasOwnProperty.call(message, "to") && (typeof message.to === "object" ? message.to.low || message.to.high : message.to !== 0))
                    writer.uint32(/* id 2, wireType 1 =*/17).fixed64(message.to);
                if (message.from != null && $Object.hasOwnProperty.call(message, "from") && (typeof message.from === "object" ? message.from.low || message.from.high : message.from !== 0))
                    writer.uint32(/* id 3, wireType 1 =*/25).fixed64(message.from);
                if (message.term != null && $Object.hasOwnProperty.call(message, "term") && (typeof message.term === "object" ? message.term.low || message.term.high : message.term !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.term);
                if (message.logTerm != null && $Object.hasOwnProperty.call(message, "logTerm") && (typeof message.logTerm === "object" ? message.logTerm.low || message.logTerm.high : message.logTerm !== 0))
                    writer.uint32(/* id 5, wireType 0 =*/40).uint64(message.logTerm);
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 6, wireType 0 =*/48).uint64(message.index);
                if (message.entries != null && message.entries.length)
                    for (let i = 0; i < message.entries.length; ++i)
                        $root.quorate.member.Entry.encode(message.entries[i], writer.uint32(/* id 7, wireType 2 =*/58).fork(), _depth + 1).ldelim();
                if (message.commit != null && $Object.hasOwnProperty.call(message, "commit") && (typeof message.commit === "object" ? message.commit.low || message.commit.high : message.commit !== 0))
                    writer.uint32(/* id 8, wireType 0 =*/64).uint64(message.commit);
                if (message.snapshot != null && $Object.hasOwnProperty.call(message, "snapshot"))
                    $root.quorate.member.SnapshotMeta.encode(message.snapshot, writer.uint32(/* id 9, wireType 2 =*/74).fork(), _depth + 1).ldelim();
                if (message.reject != null && $Object.hasOwnProperty.call(message, "reject") && message.reject !== false)
                    writer.uint32(/* id 10, wireType 0 =*/80).bool(message.reject);
                if (message.rejectHint != null && $Object.hasOwnProperty.call(message, "rejectHint") && (typeof message.rejectHint === "object" ? message.rejectHint.low || message.rejectHint.high : message.rejectHint !== 0))
                    writer.uint32(/* id 11, wireType 0 =*/88).uint64(message.rejectHint);
                if (message.context != null && $Object.hasOwnProperty.call(message, "context") && message.context.length)
                    writer.uint32(/* id 12, wireType 2 =*/98).bytes(message.context);
                if (message.incarnation != null && $Object.hasOwnProperty.call(message, "incarnation") && (typeof message.incarnation === "object" ? message.incarnation.low || message.incarnation.high : message.incarnation !== 0))
                    writer.uint32(/* id 13, wireType 1 =*/105).fixed64(message.incarnation);
                if (message.committable != null && $Object.hasOwnProperty.call(message, "committable") && (typeof message.committable === "object" ? message.committable.low || message.committable.high : message.committable !== 0))
                    writer.uint32(/* id 14, wireType 0 =*/112).uint64(message.committable);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a RaftMessage message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.RaftMessage
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.RaftMessage & quorate.member.RaftMessage.$Shape} RaftMessage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            RaftMessage.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.RaftMessage();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.type = value;
                            else
                                delete message.type;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.to = value;
                            else
                                delete message.to;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.from = value;
                            else
                                delete message.from;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.term = value;
                            else
                                delete message.term;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.logTerm = value;
                            else
                                delete message.logTerm;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.index = value;
                            else
                                delete message.index;
                            continue;
                        }
                    case 7: {
                            if (wireType !== 2)
                                break;
                            if (!(message.entries && message.entries.length))
                                message.entries = [];
                            message.entries.push($root.quorate.member.Entry.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 8: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.commit = value;
                            else
                                delete message.commit;
                            continue;
                        }
                    case 9: {
                            if (wireType !== 2)
                                break;
                            message.snapshot = $root.quorate.member.SnapshotMeta.decode(reader, reader.size(), $undefined, _depth + 1, message.snapshot);
                            continue;
                        }
                    case 10: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.reject = value;
                            else
                                delete message.reject;
                            continue;
                        }
                    case 11: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.rejectHint = value;
                            else
                                delete message.rejectHint;
                            continue;
                        }
                    case 12: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.context = value;
                            else
                                delete message.context;
                            continue;
                        }
                    case 14: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.committable = value;
                            else
                                delete message.committable;
                            continue;
                        }
                    case 13: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.incarnation = value;
                            else
                                delete message.incarnation;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return RaftMessage;
        })();

        member.PeerBatch = (function() {

            /**
             * Properties of a PeerBatch.
             * @typedef {Object} quorate.member.PeerBatch.$Properties
             * @property {number|null} [version] PeerBatch version
             * @property {number|Long|null} [cluster] PeerBatch cluster
             * @property {number|Long|null} [from] PeerBatch from
             * @property {number|Long|null} [to] PeerBatch to
             * @property {number|Long|null} [boot] PeerBatch boot
             * @property {Array.<quorate.member.RaftMessage.$Properties>|null} [messages] PeerBatch messages
             * @property {quorate.member.Introduce.$Properties|null} [introduce] PeerBatch introduce
             * @property {quorate.member.SnapshotStep.$Properties|null} [snapshot] PeerBatch snapshot
             * @property {quorate.member.CheckUninitialized.$Properties|null} [uninitialized] PeerBatch uninitialized
             * @property {quorate.member.Sleep.$Properties|null} [sleep] PeerBatch sleep
             * @property {quorate.member.HashRequest.$Properties|null} [hash] PeerBatch hash
             * @property {quorate.member.Wipe.$Properties|null} [wipe] PeerBatch wipe
             * @property {quorate.member.LogEndRequest.$Properties|null} [logEnd] PeerBatch logEnd
             * @property {boolean|null} [wantsSnapshot] PeerBatch wantsSnapshot
             * @property {boolean|null} [noState] PeerBatch noState
             * @property {quorate.member.LeaseMessage.$Properties|null} [lease] PeerBatch lease
             * @property {string|null} [colo] PeerBatch colo
             * @property {quorate.member.Removal.$Properties|null} [removal] PeerBatch removal
             * @property {number|null} [maxFormat] PeerBatch maxFormat
             * @property {number|null} [warmMs] PeerBatch warmMs
             * @property {boolean|null} [hasReaders] PeerBatch hasReaders
             * @property {"introduce"|"snapshot"|"uninitialized"|"sleep"|"hash"|"wipe"|"logEnd"} [request] PeerBatch request
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a PeerBatch.
             * @memberof quorate.member
             * @interface IPeerBatch
             * @augments quorate.member.PeerBatch.$Properties
             * @deprecated Use quorate.member.PeerBatch.$Properties instead.
             */

            /**
             * Narrowed shape of a PeerBatch.
             * @typedef {{
             *   version?: number|null;
             *   cluster?: number|Long|null;
             *   from?: number|Long|null;
             *   to?: number|Long|null;
             *   boot?: number|Long|null;
             *   messages?: Array.<quorate.member.RaftMessage.$Shape>|null;
             *   introduce?: quorate.member.Introduce.$Shape|null;
             *   snapshot?: quorate.member.SnapshotStep.$Shape|null;
             *   uninitialized?: quorate.member.CheckUninitialized.$Shape|null;
             *   sleep?: quorate.member.Sleep.$Shape|null;
             *   hash?: quorate.member.HashRequest.$Shape|null;
             *   wipe?: quorate.member.Wipe.$Shape|null;
             *   logEnd?: quorate.member.LogEndRequest.$Shape|null;
             *   wantsSnapshot?: boolean|null;
             *   noState?: boolean|null;
             *   lease?: quorate.member.LeaseMessage.$Shape|null;
             *   colo?: string|null;
             *   removal?: quorate.member.Removal.$Shape|null;
             *   maxFormat?: number|null;
             *   warmMs?: number|null;
             *   hasReaders?: boolean|null;
             *   $unknowns?: Array.<Uint8Array>;
             * } & (
             *   ({ request?: undefined; introduce?: null; snapshot?: null; uninitialized?: null; sleep?: null; hash?: null; wipe?: null; logEnd?: null }|{ request?: "introduce"; introduce: quorate.member.Introduce.$Shape; snapshot?: null; uninitialized?: null; sleep?: null; hash?: null; wipe?: null; logEnd?: null }|{ request?: "snapshot"; introduce?: null; snapshot: quorate.member.SnapshotStep.$Shape; uninitialized?: null; sleep?: null; hash?: null; wipe?: null; logEnd?: null }|{ request?: "uninitialized"; introduce?: null; snapshot?: null; uninitialized: quorate.member.CheckUninitialized.$Shape; sleep?: null; hash?: null; wipe?: null; logEnd?: null }|{ request?: "sleep"; introduce?: null; snapshot?: null; uninitialized?: null; sleep: quorate.member.Sleep.$Shape; hash?: null; wipe?: null; logEnd?: null }|{ request?: "hash"; introduce?: null; snapshot?: null; uninitialized?: null; sleep?: null; hash: quorate.member.HashRequest.$Shape; wipe?: null; logEnd?: null }|{ request?: "wipe"; introduce?: null; snapshot?: null; uninitialized?: null; sleep?: null; hash?: null; wipe: quorate.member.Wipe.$Shape; logEnd?: null }|{ request?: "logEnd"; introduce?: null; snapshot?: null; uninitialized?: null; sleep?: null; hash?: null; wipe?: null; logEnd: quorate.member.LogEndRequest.$Shape })
             * )} quorate.member.PeerBatch.$Shape
             */

            /**
             * Constructs a new PeerBatch.
             * @memberof quorate.member
             * @classdesc Represents a PeerBatch.
             * @constructor
             * @param {quorate.member.PeerBatch.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const PeerBatch = function (properties) {
                this.messages = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * PeerBatch version.
             * @member {number} version
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            PeerBatch.prototype.version = 0;

            /**
             * PeerBatch cluster.
             * @member {number|Long} cluster
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            PeerBatch.prototype.cluster = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * PeerBatch from.
             * @member {number|Long} from
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            PeerBatch.prototype.from = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * PeerBatch to.
             * @member {number|Long} to
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            PeerBatch.prototype.to = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * PeerBatch boot.
             * @member {number|Long} boot
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            PeerBatch.prototype.boot = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * PeerBatch messages.
             * @member {Array.<quorate.member.RaftMessage.$Properties>} messages
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            PeerBatch.prototype.messages = $util.emptyArray;

            /**
             * PeerBatch introduce.
             * @member {quorate.member.Introduce.$Properties|null|undefined} introduce
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            PeerBatch.prototype.introduce = null;

            /**
             * PeerBatch snapshot.
             * @member {quorate.member.SnapshotStep.$Properties|null|undefined} snapshot
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            PeerBatch.prototype.snapshot = null;

            /**
             * PeerBatch uninitialized.
             * @member {quorate.member.CheckUninitialized.$Properties|null|undefined} uninitialized
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            PeerBatch.prototype.uninitialized = null;

            /**
             * PeerBatch sleep.
             * @member {quorate.member.Sleep.$Properties|null|undefined} sleep
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            PeerBatch.prototype.sleep = null;

            /**
             * PeerBatch hash.
             * @member {quorate.member.HashRequest.$Properties|null|undefined} hash
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            PeerBatch.prototype.hash = null;

            /**
             * PeerBatch wipe.
             * @member {quorate.member.Wipe.$Properties|null|undefined} wipe
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            PeerBatch.prototype.wipe = null;

            /**
             * PeerBatch logEnd.
             * @member {quorate.member.LogEndRequest.$Properties|null|undefined} logEnd
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            PeerBatch.prototype.logEnd = null;

            /**
             * PeerBatch wantsSnapshot.
             * @member {boolean} wantsSnapshot
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            PeerBatch.prototype.wantsSnapshot = false;

            /**
             * PeerBatch noState.
             * @member {boolean} noState
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            PeerBatch.prototype.noState = false;

            /**
             * PeerBatch lease.
             * @member {quorate.member.LeaseMessage.$Properties|null|undefined} lease
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            PeerBatch.prototype.lease = null;

            /**
             * PeerBatch colo.
             * @member {string} colo
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            PeerBatch.prototype.colo = "";

            /**
             * PeerBatch removal.
             * @member {quorate.member.Removal.$Properties|null|undefined} removal
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            PeerBatch.prototype.removal = null;

            /**
             * PeerBatch maxFormat.
             * @member {number} maxFormat
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            PeerBatch.prototype.maxFormat = 0;

            /**
             * PeerBatch warmMs.
             * @member {number} warmMs
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            PeerBatch.prototype.warmMs = 0;

            /**
             * PeerBatch hasReaders.
             * @member {boolean} hasReaders
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            PeerBatch.prototype.hasReaders = false;

            // OneOf field names bound to virtual getters and setters
            let $oneOfFields;

            /**
             * PeerBatch request.
             * @member {"introduce"|"snapshot"|"uninitialized"|"sleep"|"hash"|"wipe"|"logEnd"|undefined} request
             * @memberof quorate.member.PeerBatch
             * @instance
             */
            $Object.defineProperty(PeerBatch.prototype, "request", {
                get: $util.oneOfGetter($oneOfFields = ["introduce", "snapshot", "uninitialized", "sleep", "hash", "wipe", "logEnd"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            /**
             * Encodes the specified PeerBatch message. Does not implicitly {@link quorate.member.PeerBatch.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.PeerBatch
             * @static
             * @param {quorate.member.PeerBatch.$Properties} message PeerBatch message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            PeerBatch.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.version != null && $Object.hasOwnProperty.call(message, "version") && message.version !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.version);
                if (message.cluster != null && $Object.hasOwnProperty.call(message, "cluster") && (typeof message.cluster === "object" ? message.cluster.low || message.cluster.high : message.cluster !== 0))
                    writer.uint32(/* id 2, wireType 1 =*/17).fixed64(message.cluster);
                if (message.from != null && $Object.hasOwnProperty.call(message, "from") && (typeof message.from === "object" ? message.from.low || message.from.high : message.from !== 0))
                    writer.uint32(/* id 3, wireType 1 =*/25).fixed64(message.from);
                if (message.to != null && $Object.hasOwnProperty.call(message, "to") && (typeof message.to === "object" ? message.to.low || message.to.high : message.to !== 0))
                    writer.uint32(/* id 4, wireType 1 =*/33).fixed64(message.to);
                if (message.boot != null && $Object.hasOwnProperty.call(message, "boot") && (typeof message.boot === "object" ? message.boot.low || message.boot.high : message.boot !== 0))
                    writer.uint32(/* id 5, wireType 1 =*/41).fixed64(message.boot);
                if (message.messages != null && message.messages.length)
                    for (let i = 0; i < message.messages.length; ++i)
                        $root.quorate.member.RaftMessage.encode(message.messages[i], writer.uint32(/* id 6, wireType 2 =*/50).fork(), _depth + 1).ldelim();
                if (message.introduce != null && $Object.hasOwnProperty.call(message, "introduce"))
                    $root.quorate.member.Introduce.encode(message.introduce, writer.uint32(/* id 7, wireType 2 =*/58).fork(), _depth + 1).ldelim();
                if (message.snapshot != null && $Object.hasOwnProperty.call(message, "snapshot"))
                    $root.quorate.member.SnapshotStep.encode(message.snapshot, writer.uint32(/* id 8, wireType 2 =*/66).fork(), _depth + 1).ldelim();
                if (message.uninitialized != null && $Object.hasOwnProperty.call(message, "uninitialized"))
                    $root.quorate.member.CheckUninitialized.encode(message.uninitialized, writer.uint32(/* id 9, wireType 2 =*/74).fork(), _depth + 1).ldelim();
                if (message.wantsSnapshot != null && $Object.hasOwnProperty.call(message, "wantsSnapshot") && message.wantsSnapshot !== false)
                    writer.uint32(/* id 10, wireType 0 =*/80).bool(message.wantsSnapshot);
                if (message.lease != null && $Object.hasOwnProperty.call(message, "lease"))
                    $root.quorate.member.LeaseMessage.encode(message.lease, writer.uint32(/* id 11, wireType 2 =*/90).fork(), _depth + 1).ldelim();
                if (message.sleep != null && $Object.hasOwnProperty.call(message, "sleep"))
                    $root.quorate.member.Sleep.encode(message.sleep, writer.uint32(/* id 12, wireType 2 =*/98).fork(), _depth + 1).ldelim();
                if (message.noState != null && $Object.hasOwnProperty.call(message, "noState") && message.noState !== false)
                    writer.uint32(/* id 13, wireType 0 =*/104).bool(message.noState);
                if (message.warmMs != null && $Object.hasOwnProperty.call(message, "warmMs") && message.warmMs !== 0)
                    writer.uint32(/* id 14, wireType 0 =*/112).uint32(message.warmMs);
                if (message.hasReaders != null && $Object.hasOwnProperty.call(message, "hasReaders") && message.hasReaders !== false)
                    writer.uint32(/* id 15, wireType 0 =*/120).bool(message.hasReaders);
                if (message.removal != null && $Object.hasOwnProperty.call(message, "removal"))
                    $root.quorate.member.Removal.encode(message.removal, writer.uint32(/* id 20, wireType 2 =*/162).fork(), _depth + 1).ldelim();
                if (message.colo != null && $Object.hasOwnProperty.call(message, "colo") && message.colo !== "")
                    writer.uint32(/* id 40, wireType 2 =*/322).string(message.colo);
                if (message.hash != null && $Object.hasOwnProperty.call(message, "hash"))
                    $root.quorate.member.HashRequest.encode(message.hash, writer.uint32(/* id 41, wireType 2 =*/330).fork(), _depth + 1).ldelim();
                if (message.wipe != null && $Object.hasOwnProperty.call(message, "wipe"))
                    $root.quorate.member.Wipe.encode(message.wipe, writer.uint32(/* id 50, wireType 2 =*/402).fork(), _depth + 1).ldelim();
                if (message.maxFormat != null && $Object.hasOwnProperty.call(message, "maxFormat") && message.maxFormat !== 0)
                    writer.uint32(/* id 90, wireType 0 =*/720).uint32(message.maxFormat);
                if (message.logEnd != null && $Object.hasOwnProperty.call(message, "logEnd"))
                    $root.quorate.member.LogEndRequest.encode(message.logEnd, writer.uint32(/* id 250, wireType 2 =*/2002).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a PeerBatch message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.PeerBatch
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.PeerBatch & quorate.member.PeerBatch.$Shape} PeerBatch
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            PeerBatch.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.PeerBatch();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.version = value;
                            else
                                delete message.version;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.cluster = value;
                            else
                                delete message.cluster;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.from = value;
                            else
                                delete message.from;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.to = value;
                            else
                                delete message.to;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.boot = value;
                            else
                                delete message.boot;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 2)
                                break;
                            if (!(message.messages && message.messages.length))
                                message.messages = [];
                            message.messages.push($root.quorate.member.RaftMessage.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 7: {
                            if (wireType !== 2)
                                break;
                            message.introduce = $root.quorate.member.Introduce.decode(reader, reader.size(), $undefined, _depth + 1, message.introduce);
                            message.request = "introduce";
                            continue;
                        }
                    case 8: {
                            if (wireType !== 2)
                                break;
                            message.snapshot = $root.quorate.member.SnapshotStep.decode(reader, reader.size(), $undefined, _depth + 1, message.snapshot);
                            message.request = "snapshot";
                            continue;
                        }
                    case 9: {
                            if (wireType !== 2)
                                break;
                            message.uninitialized = $root.quorate.member.CheckUninitialized.decode(reader, reader.size(), $undefined, _depth + 1, message.uninitialized);
                            message.request = "uninitialized";
                            continue;
                        }
                    case 12: {
                            if (wireType !== 2)
                                break;
                            message.sleep = $root.quorate.member.Sleep.decode(reader, reader.size(), $undefined, _depth + 1, message.sleep);
                            message.request = "sleep";
                            continue;
                        }
                    case 41: {
                            if (wireType !== 2)
                                break;
                            message.hash = $root.quorate.member.HashRequest.decode(reader, reader.size(), $undefined, _depth + 1, message.hash);
                            message.request = "hash";
                            continue;
                        }
                    case 50: {
                            if (wireType !== 2)
                                break;
                            message.wipe = $root.quorate.member.Wipe.decode(reader, reader.size(), $undefined, _depth + 1, message.wipe);
                            message.request = "wipe";
                            continue;
                        }
                    case 250: {
                            if (wireType !== 2)
                                break;
                            message.logEnd = $root.quorate.member.LogEndRequest.decode(reader, reader.size(), $undefined, _depth + 1, message.logEnd);
                            message.request = "logEnd";
                            continue;
                        }
                    case 10: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.wantsSnapshot = value;
                            else
                                delete message.wantsSnapshot;
                            continue;
                        }
                    case 13: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.noState = value;
                            else
                                delete message.noState;
                            continue;
                        }
                    case 11: {
                            if (wireType !== 2)
                                break;
                            message.lease = $root.quorate.member.LeaseMessage.decode(reader, reader.size(), $undefined, _depth + 1, message.lease);
                            continue;
                        }
                    case 40: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.colo = value;
                            else
                                delete message.colo;
                            continue;
                        }
                    case 20: {
                            if (wireType !== 2)
                                break;
                            message.removal = $root.quorate.member.Removal.decode(reader, reader.size(), $undefined, _depth + 1, message.removal);
                            continue;
                        }
                    case 90: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.maxFormat = value;
                            else
                                delete message.maxFormat;
                            continue;
                        }
                    case 14: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.warmMs = value;
                            else
                                delete message.warmMs;
                            continue;
                        }
                    case 15: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.hasReaders = value;
                            else
                                delete message.hasReaders;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return PeerBatch;
        })();

        member.LogEndRequest = (function() {

            /**
             * Properties of a LogEndRequest.
             * @typedef {Object} quorate.member.LogEndRequest.$Properties
             * @property {number|Long|null} [applied] LogEndRequest applied
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a LogEndRequest.
             * @memberof quorate.member
             * @interface ILogEndRequest
             * @augments quorate.member.LogEndRequest.$Properties
             * @deprecated Use quorate.member.LogEndRequest.$Properties instead.
             */

            /**
             * Shape of a LogEndRequest.
             * @typedef {quorate.member.LogEndRequest.$Properties} quorate.member.LogEndRequest.$Shape
             */

            /**
             * Constructs a new LogEndRequest.
             * @memberof quorate.member
             * @classdesc Represents a LogEndRequest.
             * @constructor
             * @param {quorate.member.LogEndRequest.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const LogEndRequest = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * LogEndRequest applied.
             * @member {number|Long} applied
             * @memberof quorate.member.LogEndRequest
             * @instance
             */
            LogEndRequest.prototype.applied = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified LogEndRequest message. Does not implicitly {@link quorate.member.LogEndRequest.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.LogEndRequest
             * @static
             * @param {quorate.member.LogEndRequest.$Properties} message LogEndRequest message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            LogEndRequest.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.applied != null && $Object.hasOwnProperty.call(message, "applied") && (typeof message.applied === "object" ? message.applied.low || message.applied.high : message.applied !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.applied);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a LogEndRequest message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.LogEndRequest
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.LogEndRequest & quorate.member.LogEndRequest.$Shape} LogEndRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            LogEndRequest.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.LogEndRequest();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.applied = value;
                            else
                                delete message.applied;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return LogEndRequest;
        })();

        member.LogEnd = (function() {

            /**
             * Properties of a LogEnd.
             * @typedef {Object} quorate.member.LogEnd.$Properties
             * @property {number|Long|null} [index] LogEnd index
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a LogEnd.
             * @memberof quorate.member
             * @interface ILogEnd
             * @augments quorate.member.LogEnd.$Properties
             * @deprecated Use quorate.member.LogEnd.$Properties instead.
             */

            /**
             * Shape of a LogEnd.
             * @typedef {quorate.member.LogEnd.$Properties} quorate.member.LogEnd.$Shape
             */

            /**
             * Constructs a new LogEnd.
             * @memberof quorate.member
             * @classdesc Represents a LogEnd.
             * @constructor
             * @param {quorate.member.LogEnd.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const LogEnd = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * LogEnd index.
             * @member {number|Long} index
             * @memberof quorate.member.LogEnd
             * @instance
             */
            LogEnd.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified LogEnd message. Does not implicitly {@link quorate.member.LogEnd.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.LogEnd
             * @static
             * @param {quorate.member.LogEnd.$Properties} message LogEnd message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            LogEnd.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.index);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a LogEnd message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.LogEnd
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.LogEnd & quorate.member.LogEnd.$Shape} LogEnd
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            LogEnd.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.LogEnd();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.index = value;
                            else
                                delete message.index;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return LogEnd;
        })();

        member.Removal = (function() {

            /**
             * Properties of a Removal.
             * @typedef {Object} quorate.member.Removal.$Properties
             * @property {number|Long|null} [index] Removal index
             * @property {number|Long|null} [term] Removal term
             * @property {quorate.member.MemberAddresses.$Properties|null} [addresses] Removal addresses
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Removal.
             * @memberof quorate.member
             * @interface IRemoval
             * @augments quorate.member.Removal.$Properties
             * @deprecated Use quorate.member.Removal.$Properties instead.
             */

            /**
             * Shape of a Removal.
             * @typedef {quorate.member.Removal.$Properties} quorate.member.Removal.$Shape
             */

            /**
             * Constructs a new Removal.
             * @memberof quorate.member
             * @classdesc Represents a Removal.
             * @constructor
             * @param {quorate.member.Removal.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Removal = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Removal index.
             * @member {number|Long} index
             * @memberof quorate.member.Removal
             * @instance
             */
            Removal.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Removal term.
             * @member {number|Long} term
             * @memberof quorate.member.Removal
             * @instance
             */
            Removal.prototype.term = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Removal addresses.
             * @member {quorate.member.MemberAddresses.$Properties|null|undefined} addresses
             * @memberof quorate.member.Removal
             * @instance
             */
            Removal.prototype.addresses = null;

            /**
             * Encodes the specified Removal message. Does not implicitly {@link quorate.member.Removal.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.Removal
             * @static
             * @param {quorate.member.Removal.$Properties} message Removal message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Removal.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.index);
                if (message.term != null && $Object.hasOwnProperty.call(message, "term") && (typeof message.term === "object" ? message.term.low || message.term.high : message.term !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.term);
                if (message.addresses != null && $Object.hasOwnProperty.call(message, "addresses"))
                    $root.quorate.member.MemberAddresses.encode(message.addresses, writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Removal message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.Removal
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.Removal & quorate.member.Removal.$Shape} Removal
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Removal.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.Removal();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.index = value;
                            else
                                delete message.index;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.term = value;
                            else
                                delete message.term;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            message.addresses = $root.quorate.member.MemberAddresses.decode(reader, reader.size(), $undefined, _depth + 1, message.addresses);
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Removal;
        })();

        member.LeaseMessage = (function() {

            /**
             * Properties of a LeaseMessage.
             * @typedef {Object} quorate.member.LeaseMessage.$Properties
             * @property {Array.<quorate.member.LeaseRequest.$Properties>|null} [requests] LeaseMessage requests
             * @property {number|Long|null} [toBoot] LeaseMessage toBoot
             * @property {Array.<quorate.member.LeaseResponse.$Properties>|null} [responses] LeaseMessage responses
             * @property {number|Long|null} [nextDue] LeaseMessage nextDue
             * @property {boolean|null} [noLeases] LeaseMessage noLeases
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a LeaseMessage.
             * @memberof quorate.member
             * @interface ILeaseMessage
             * @augments quorate.member.LeaseMessage.$Properties
             * @deprecated Use quorate.member.LeaseMessage.$Properties instead.
             */

            /**
             * Shape of a LeaseMessage.
             * @typedef {quorate.member.LeaseMessage.$Properties} quorate.member.LeaseMessage.$Shape
             */

            /**
             * Constructs a new LeaseMessage.
             * @memberof quorate.member
             * @classdesc Represents a LeaseMessage.
             * @constructor
             * @param {quorate.member.LeaseMessage.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const LeaseMessage = function (properties) {
                this.requests = [];
                this.responses = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * LeaseMessage requests.
             * @member {Array.<quorate.member.LeaseRequest.$Properties>} requests
             * @memberof quorate.member.LeaseMessage
             * @instance
             */
            LeaseMessage.prototype.requests = $util.emptyArray;

            /**
             * LeaseMessage toBoot.
             * @member {number|Long} toBoot
             * @memberof quorate.member.LeaseMessage
             * @instance
             */
            LeaseMessage.prototype.toBoot = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * LeaseMessage responses.
             * @member {Array.<quorate.member.LeaseResponse.$Properties>} responses
             * @memberof quorate.member.LeaseMessage
             * @instance
             */
            LeaseMessage.prototype.responses = $util.emptyArray;

            /**
             * LeaseMessage nextDue.
             * @member {number|Long|null|undefined} nextDue
             * @memberof quorate.member.LeaseMessage
             * @instance
             */
            LeaseMessage.prototype.nextDue = null;

            /**
             * LeaseMessage noLeases.
             * @member {boolean} noLeases
             * @memberof quorate.member.LeaseMessage
             * @instance
             */
            LeaseMessage.prototype.noLeases = false;

            // OneOf field names bound to virtual getters and setters
            let $oneOfFields;

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(LeaseMessage.prototype, "_nextDue", {
                get: $util.oneOfGetter($oneOfFields = ["nextDue"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            /**
             * Encodes the specified LeaseMessage message. Does not implicitly {@link quorate.member.LeaseMessage.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.LeaseMessage
             * @static
             * @param {quorate.member.LeaseMessage.$Properties} message LeaseMessage message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            LeaseMessage.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.requests != null && message.requests.length)
                    for (let i = 0; i < message.requests.length; ++i)
                        $root.quorate.member.LeaseRequest.encode(message.requests[i], writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                if (message.toBoot != null && $Object.hasOwnProperty.call(message, "toBoot") && (typeof message.toBoot === "object" ? message.toBoot.low || message.toBoot.high : message.toBoot !== 0))
                    writer.uint32(/* id 2, wireType 1 =*/17).fixed64(message.toBoot);
                if (message.responses != null && message.responses.length)
                    for (let i = 0; i < message.responses.length; ++i)
                        $root.quorate.member.LeaseResponse.encode(message.responses[i], writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.nextDue != null && $Object.hasOwnProperty.call(message, "nextDue"))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.nextDue);
                if (message.noLeases != null && $Object.hasOwnProperty.call(message, "noLeases") && message.noLeases !== false)
                    writer.uint32(/* id 5, wireType 0 =*/40).bool(message.noLeases);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a LeaseMessage message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.LeaseMessage
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.LeaseMessage & quorate.member.LeaseMessage.$Shape} LeaseMessage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            LeaseMessage.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.LeaseMessage();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if (!(message.requests && message.requests.length))
                                message.requests = [];
                            message.requests.push($root.quorate.member.LeaseRequest.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 2: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.toBoot = value;
                            else
                                delete message.toBoot;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if (!(message.responses && message.responses.length))
                                message.responses = [];
                            message.responses.push($root.quorate.member.LeaseResponse.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            message.nextDue = reader.uint64();
                            message._nextDue = "nextDue";
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.noLeases = value;
                            else
                                delete message.noLeases;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return LeaseMessage;
        })();

        member.LeaseRequest = (function() {

            /**
             * Properties of a LeaseRequest.
             * @typedef {Object} quorate.member.LeaseRequest.$Properties
             * @property {number|Long|null} [sequence] LeaseRequest sequence
             * @property {number|Long|null} [id] LeaseRequest id
             * @property {boolean|null} [renew] LeaseRequest renew
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a LeaseRequest.
             * @memberof quorate.member
             * @interface ILeaseRequest
             * @augments quorate.member.LeaseRequest.$Properties
             * @deprecated Use quorate.member.LeaseRequest.$Properties instead.
             */

            /**
             * Shape of a LeaseRequest.
             * @typedef {quorate.member.LeaseRequest.$Properties} quorate.member.LeaseRequest.$Shape
             */

            /**
             * Constructs a new LeaseRequest.
             * @memberof quorate.member
             * @classdesc Represents a LeaseRequest.
             * @constructor
             * @param {quorate.member.LeaseRequest.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const LeaseRequest = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * LeaseRequest sequence.
             * @member {number|Long} sequence
             * @memberof quorate.member.LeaseRequest
             * @instance
             */
            LeaseRequest.prototype.sequence = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * LeaseRequest id.
             * @member {number|Long} id
             * @memberof quorate.member.LeaseRequest
             * @instance
             */
            LeaseRequest.prototype.id = $util.Long ? $util.Long.fromBits(0,0,false) : 0;

            /**
             * LeaseRequest renew.
             * @member {boolean} renew
             * @memberof quorate.member.LeaseRequest
             * @instance
             */
            LeaseRequest.prototype.renew = false;

            /**
             * Encodes the specified LeaseRequest message. Does not implicitly {@link quorate.member.LeaseRequest.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.LeaseRequest
             * @static
             * @param {quorate.member.LeaseRequest.$Properties} message LeaseRequest message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            LeaseRequest.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.sequence != null && $Object.hasOwnProperty.call(message, "sequence") && (typeof message.sequence === "object" ? message.sequence.low || message.sequence.high : message.sequence !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.sequence);
                if (message.id != null && $Object.hasOwnProperty.call(message, "id") && (typeof message.id === "object" ? message.id.low || message.id.high : message.id !== 0))
                    writer.uint32(/* id 2, wireType 1 =*/17).sfixed64(message.id);
                if (message.renew != null && $Object.hasOwnProperty.call(message, "renew") && message.renew !== false)
                    writer.uint32(/* id 3, wireType 0 =*/24).bool(message.renew);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a LeaseRequest message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.LeaseRequest
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.LeaseRequest & quorate.member.LeaseRequest.$Shape} LeaseRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            LeaseRequest.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.LeaseRequest();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.sequence = value;
                            else
                                delete message.sequence;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.sfixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.id = value;
                            else
                                delete message.id;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.renew = value;
                            else
                                delete message.renew;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return LeaseRequest;
        })();

        member.LeaseResponse = (function() {

            /**
             * Properties of a LeaseResponse.
             * @typedef {Object} quorate.member.LeaseResponse.$Properties
             * @property {number|Long|null} [sequence] LeaseResponse sequence
             * @property {number|Long|null} [ttl] LeaseResponse ttl
             * @property {number|Long|null} [remaining] LeaseResponse remaining
             * @property {number|Long|null} [index] LeaseResponse index
             * @property {number|Long|null} [revision] LeaseResponse revision
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a LeaseResponse.
             * @memberof quorate.member
             * @interface ILeaseResponse
             * @augments quorate.member.LeaseResponse.$Properties
             * @deprecated Use quorate.member.LeaseResponse.$Properties instead.
             */

            /**
             * Shape of a LeaseResponse.
             * @typedef {quorate.member.LeaseResponse.$Properties} quorate.member.LeaseResponse.$Shape
             */

            /**
             * Constructs a new LeaseResponse.
             * @memberof quorate.member
             * @classdesc Represents a LeaseResponse.
             * @constructor
             * @param {quorate.member.LeaseResponse.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const LeaseResponse = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * LeaseResponse sequence.
             * @member {number|Long} sequence
             * @memberof quorate.member.LeaseResponse
             * @instance
             */
            LeaseResponse.prototype.sequence = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * LeaseResponse ttl.
             * @member {number|Long} ttl
             * @memberof quorate.member.LeaseResponse
             * @instance
             */
            LeaseResponse.prototype.ttl = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * LeaseResponse remaining.
             * @member {number|Long} remaining
             * @memberof quorate.member.LeaseResponse
             * @instance
             */
            LeaseResponse.prototype.remaining = $util.Long ? $util.Long.fromBits(0,0,false) : 0;

            /**
             * LeaseResponse index.
             * @member {number|Long} index
             * @memberof quorate.member.LeaseResponse
             * @instance
             */
            LeaseResponse.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * LeaseResponse revision.
             * @member {number|Long} revision
             * @memberof quorate.member.LeaseResponse
             * @instance
             */
            LeaseResponse.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified LeaseResponse message. Does not implicitly {@link quorate.member.LeaseResponse.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.LeaseResponse
             * @static
             * @param {quorate.member.LeaseResponse.$Properties} message LeaseResponse message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            LeaseResponse.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.sequence != null && $Object.hasOwnProperty.call(message, "sequence") && (typeof message.sequence === "object" ? message.sequence.low || message.sequence.high : message.sequence !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.sequence);
                if (message.ttl != null && $Object.hasOwnProperty.call(message, "ttl") && (typeof message.ttl === "object" ? message.ttl.low || message.ttl.high : message.ttl !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.ttl);
                if (message.remaining != null && $Object.hasOwnProperty.call(message, "remaining") && (typeof message.remaining === "object" ? message.remaining.low || message.remaining.high : message.remaining !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).sint64(message.remaining);
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.index);
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 5, wireType 0 =*/40).uint64(message.revision);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a LeaseResponse message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.LeaseResponse
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.LeaseResponse & quorate.member.LeaseResponse.$Shape} LeaseResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            LeaseResponse.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.LeaseResponse();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.sequence = value;
                            else
                                delete message.sequence;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.ttl = value;
                            else
                                delete message.ttl;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.sint64()) === "object" ? value.low || value.high : value !== 0)
                                message.remaining = value;
                            else
                                delete message.remaining;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.index = value;
                            else
                                delete message.index;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.revision = value;
                            else
                                delete message.revision;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return LeaseResponse;
        })();

        member.LeaseSleepMarker = (function() {

            /**
             * Properties of a LeaseSleepMarker.
             * @typedef {Object} quorate.member.LeaseSleepMarker.$Properties
             * @property {number|null} [version] LeaseSleepMarker version
             * @property {number|Long|null} [term] LeaseSleepMarker term
             * @property {number|Long|null} [start] LeaseSleepMarker start
             * @property {number|Long|null} [behind] LeaseSleepMarker behind
             * @property {number|Long|null} [at] LeaseSleepMarker at
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a LeaseSleepMarker.
             * @memberof quorate.member
             * @interface ILeaseSleepMarker
             * @augments quorate.member.LeaseSleepMarker.$Properties
             * @deprecated Use quorate.member.LeaseSleepMarker.$Properties instead.
             */

            /**
             * Shape of a LeaseSleepMarker.
             * @typedef {quorate.member.LeaseSleepMarker.$Properties} quorate.member.LeaseSleepMarker.$Shape
             */

            /**
             * Constructs a new LeaseSleepMarker.
             * @memberof quorate.member
             * @classdesc Represents a LeaseSleepMarker.
             * @constructor
             * @param {quorate.member.LeaseSleepMarker.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const LeaseSleepMarker = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * LeaseSleepMarker version.
             * @member {number} version
             * @memberof quorate.member.LeaseSleepMarker
             * @instance
             */
            LeaseSleepMarker.prototype.version = 0;

            /**
             * LeaseSleepMarker term.
             * @member {number|Long} term
             * @memberof quorate.member.LeaseSleepMarker
             * @instance
             */
            LeaseSleepMarker.prototype.term = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * LeaseSleepMarker start.
             * @member {number|Long} start
             * @memberof quorate.member.LeaseSleepMarker
             * @instance
             */
            LeaseSleepMarker.prototype.start = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * LeaseSleepMarker behind.
             * @member {number|Long} behind
             * @memberof quorate.member.LeaseSleepMarker
             * @instance
             */
            LeaseSleepMarker.prototype.behind = $util.Long ? $util.Long.fromBits(0,0,false) : 0;

            /**
             * LeaseSleepMarker at.
             * @member {number|Long} at
             * @memberof quorate.member.LeaseSleepMarker
             * @instance
             */
            LeaseSleepMarker.prototype.at = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified LeaseSleepMarker message. Does not implicitly {@link quorate.member.LeaseSleepMarker.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.LeaseSleepMarker
             * @static
             * @param {quorate.member.LeaseSleepMarker.$Properties} message LeaseSleepMarker message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            LeaseSleepMarker.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.version != null && $Object.hasOwnProperty.call(message, "version") && message.version !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.version);
                if (message.term != null && $Object.hasOwnProperty.call(message, "term") && (typeof message.term === "object" ? message.term.low || message.term.high : message.term !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.term);
                if (message.start != null && $Object.hasOwnProperty.call(message, "start") && (typeof message.start === "object" ? message.start.low || message.start.high : message.start !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.start);
                if (message.behind != null && $Object.hasOwnProperty.call(message, "behind") && (typeof message.behind === "object" ? message.behind.low || message.behind.high : message.behind !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).sint64(message.behind);
                if (message.at != null && $Object.hasOwnProperty.call(message, "at") && (typeof message.at === "object" ? message.at.low || message.at.high : message.at !== 0))
                    writer.uint32(/* id 5, wireType 0 =*/40).uint64(message.at);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a LeaseSleepMarker message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.LeaseSleepMarker
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.LeaseSleepMarker & quorate.member.LeaseSleepMarker.$Shape} LeaseSleepMarker
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            LeaseSleepMarker.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.LeaseSleepMarker();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.version = value;
                            else
                                delete message.version;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.term = value;
                            else
                                delete message.term;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.start = value;
                            else
                                delete message.start;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.sint64()) === "object" ? value.low || value.high : value !== 0)
                                message.behind = value;
                            else
                                delete message.behind;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.at = value;
                            else
                                delete message.at;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return LeaseSleepMarker;
        })();

        member.InitialMemberStorages = (function() {

            /**
             * Properties of an InitialMemberStorages.
             * @typedef {Object} quorate.member.InitialMemberStorages.$Properties
             * @property {number|null} [version] InitialMemberStorages version
             * @property {Array.<number|Long>|null} [members] InitialMemberStorages members
             * @property {Array.<number|Long>|null} [storages] InitialMemberStorages storages
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an InitialMemberStorages.
             * @memberof quorate.member
             * @interface IInitialMemberStorages
             * @augments quorate.member.InitialMemberStorages.$Properties
             * @deprecated Use quorate.member.InitialMemberStorages.$Properties instead.
             */

            /**
             * Shape of an InitialMemberStorages.
             * @typedef {quorate.member.InitialMemberStorages.$Properties} quorate.member.InitialMemberStorages.$Shape
             */

            /**
             * Constructs a new InitialMemberStorages.
             * @memberof quorate.member
             * @classdesc Represents an InitialMemberStorages.
             * @constructor
             * @param {quorate.member.InitialMemberStorages.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const InitialMemberStorages = function (properties) {
                this.members = [];
                this.storages = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * InitialMemberStorages version.
             * @member {number} version
             * @memberof quorate.member.InitialMemberStorages
             * @instance
             */
            InitialMemberStorages.prototype.version = 0;

            /**
             * InitialMemberStorages members.
             * @member {Array.<number|Long>} members
             * @memberof quorate.member.InitialMemberStorages
             * @instance
             */
            InitialMemberStorages.prototype.members = $util.emptyArray;

            /**
             * InitialMemberStorages storages.
             * @member {Array.<number|Long>} storages
             * @memberof quorate.member.InitialMemberStorages
             * @instance
             */
            InitialMemberStorages.prototype.storages = $util.emptyArray;

            /**
             * Encodes the specified InitialMemberStorages message. Does not implicitly {@link quorate.member.InitialMemberStorages.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.InitialMemberStorages
             * @static
             * @param {quorate.member.InitialMemberStorages.$Properties} message InitialMemberStorages message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            InitialMemberStorages.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.version != null && $Object.hasOwnProperty.call(message, "version") && message.version !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.version);
                if (message.members != null && message.members.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).fixed64s(message.members);
                if (message.storages != null && message.storages.length)
                    writer.uint32(/* id 3, wireType 2 =*/26).fixed64s(message.storages);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an InitialMemberStorages message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.InitialMemberStorages
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.InitialMemberStorages & quorate.member.InitialMemberStorages.$Shape} InitialMemberStorages
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            InitialMemberStorages.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.InitialMemberStorages();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.version = value;
                            else
                                delete message.version;
                            continue;
                        }
                    case 2: {
                            if (wireType === 2) {
                                if (!(message.members && message.members.length))
                                    message.members = [];
                                reader.fixed64s(message.members);
                                continue;
                            }
                            if (wireType !== 1)
                                break;
                            if (!(message.members && message.members.length))
                                message.members = [];
                            message.members.push(reader.fixed64());
                            continue;
                        }
                    case 3: {
                            if (wireType === 2) {
                                if (!(message.storages && message.storages.length))
                                    message.storages = [];
                                reader.fixed64s(message.storages);
                                continue;
                            }
                            if (wireType !== 1)
                                break;
                            if (!(message.storages && message.storages.length))
                                message.storages = [];
                            message.storages.push(reader.fixed64());
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return InitialMemberStorages;
        })();

        member.PastCommits = (function() {

            /**
             * Properties of a PastCommits.
             * @typedef {Object} quorate.member.PastCommits.$Properties
             * @property {number|null} [version] PastCommits version
             * @property {Array.<number|Long>|null} [times] PastCommits times
             * @property {Array.<number|Long>|null} [commits] PastCommits commits
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a PastCommits.
             * @memberof quorate.member
             * @interface IPastCommits
             * @augments quorate.member.PastCommits.$Properties
             * @deprecated Use quorate.member.PastCommits.$Properties instead.
             */

            /**
             * Shape of a PastCommits.
             * @typedef {quorate.member.PastCommits.$Properties} quorate.member.PastCommits.$Shape
             */

            /**
             * Constructs a new PastCommits.
             * @memberof quorate.member
             * @classdesc Represents a PastCommits.
             * @constructor
             * @param {quorate.member.PastCommits.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const PastCommits = function (properties) {
                this.times = [];
                this.commits = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * PastCommits version.
             * @member {number} version
             * @memberof quorate.member.PastCommits
             * @instance
             */
            PastCommits.prototype.version = 0;

            /**
             * PastCommits times.
             * @member {Array.<number|Long>} times
             * @memberof quorate.member.PastCommits
             * @instance
             */
            PastCommits.prototype.times = $util.emptyArray;

            /**
             * PastCommits commits.
             * @member {Array.<number|Long>} commits
             * @memberof quorate.member.PastCommits
             * @instance
             */
            PastCommits.prototype.commits = $util.emptyArray;

            /**
             * Encodes the specified PastCommits message. Does not implicitly {@link quorate.member.PastCommits.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.PastCommits
             * @static
             * @param {quorate.member.PastCommits.$Properties} message PastCommits message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            PastCommits.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.version != null && $Object.hasOwnProperty.call(message, "version") && message.version !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.version);
                if (message.times != null && message.times.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).uint64s(message.times);
                if (message.commits != null && message.commits.length)
                    writer.uint32(/* id 3, wireType 2 =*/26).uint64s(message.commits);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a PastCommits message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.PastCommits
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.PastCommits & quorate.member.PastCommits.$Shape} PastCommits
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            PastCommits.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.PastCommits();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.version = value;
                            else
                                delete message.version;
                            continue;
                        }
                    case 2: {
                            if (wireType === 2) {
                                if (!(message.times && message.times.length))
                                    message.times = [];
                                reader.uint64s(message.times);
                                continue;
                            }
                            if (wireType !== 0)
                                break;
                            if (!(message.times && message.times.length))
                                message.times = [];
                            message.times.push(reader.uint64());
                            continue;
                        }
                    case 3: {
                            if (wireType === 2) {
                                if (!(message.commits && message.commits.length))
                                    message.commits = [];
                                reader.uint64s(message.commits);
                                continue;
                            }
                            if (wireType !== 0)
                                break;
                            if (!(message.commits && message.commits.length))
                                message.commits = [];
                            message.commits.push(reader.uint64());
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return PastCommits;
        })();

        member.CompactionSamples = (function() {

            /**
             * Properties of a CompactionSamples.
             * @typedef {Object} quorate.member.CompactionSamples.$Properties
             * @property {number|null} [version] CompactionSamples version
             * @property {Array.<number|Long>|null} [times] CompactionSamples times
             * @property {Array.<number|Long>|null} [revisions] CompactionSamples revisions
             * @property {number|Long|null} [revision] CompactionSamples revision
             * @property {number|Long|null} [at] CompactionSamples at
             * @property {number|Long|null} [due] CompactionSamples due
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a CompactionSamples.
             * @memberof quorate.member
             * @interface ICompactionSamples
             * @augments quorate.member.CompactionSamples.$Properties
             * @deprecated Use quorate.member.CompactionSamples.$Properties instead.
             */

            /**
             * Shape of a CompactionSamples.
             * @typedef {quorate.member.CompactionSamples.$Properties} quorate.member.CompactionSamples.$Shape
             */

            /**
             * Constructs a new CompactionSamples.
             * @memberof quorate.member
             * @classdesc Represents a CompactionSamples.
             * @constructor
             * @param {quorate.member.CompactionSamples.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const CompactionSamples = function (properties) {
                this.times = [];
                this.revisions = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * CompactionSamples version.
             * @member {number} version
             * @memberof quorate.member.CompactionSamples
             * @instance
             */
            CompactionSamples.prototype.version = 0;

            /**
             * CompactionSamples times.
             * @member {Array.<number|Long>} times
             * @memberof quorate.member.CompactionSamples
             * @instance
             */
            CompactionSamples.prototype.times = $util.emptyArray;

            /**
             * CompactionSamples revisions.
             * @member {Array.<number|Long>} revisions
             * @memberof quorate.member.CompactionSamples
             * @instance
             */
            CompactionSamples.prototype.revisions = $util.emptyArray;

            /**
             * CompactionSamples revision.
             * @member {number|Long} revision
             * @memberof quorate.member.CompactionSamples
             * @instance
             */
            CompactionSamples.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * CompactionSamples at.
             * @member {number|Long} at
             * @memberof quorate.member.CompactionSamples
             * @instance
             */
            CompactionSamples.prototype.at = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * CompactionSamples due.
             * @member {number|Long} due
             * @memberof quorate.member.CompactionSamples
             * @instance
             */
            CompactionSamples.prototype.due = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified CompactionSamples message. Does not implicitly {@link quorate.member.CompactionSamples.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.CompactionSamples
             * @static
             * @param {quorate.member.CompactionSamples.$Properties} message CompactionSamples message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            CompactionSamples.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.version != null && $Object.hasOwnProperty.call(message, "version") && message.version !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.version);
                if (message.times != null && message.times.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).uint64s(message.times);
                if (message.revisions != null && message.revisions.length)
                    writer.uint32(/* id 3, wireType 2 =*/26).uint64s(message.revisions);
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.revision);
                if (message.at != null && $Object.hasOwnProperty.call(message, "at") && (typeof message.at === "object" ? message.at.low || message.at.high : message.at !== 0))
                    writer.uint32(/* id 5, wireType 0 =*/40).uint64(message.at);
                if (message.due != null && $Object.hasOwnProperty.call(message, "due") && (typeof message.due === "object" ? message.due.low || message.due.high : message.due !== 0))
                    writer.uint32(/* id 6, wireType 0 =*/48).uint64(message.due);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a CompactionSamples message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.CompactionSamples
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.CompactionSamples & quorate.member.CompactionSamples.$Shape} CompactionSamples
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            CompactionSamples.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.CompactionSamples();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.version = value;
                            else
                                delete message.version;
                            continue;
                        }
                    case 2: {
                            if (wireType === 2) {
                                if (!(message.times && message.times.length))
                                    message.times = [];
                                reader.uint64s(message.times);
                                continue;
                            }
                            if (wireType !== 0)
                                break;
                            if (!(message.times && message.times.length))
                                message.times = [];
                            message.times.push(reader.uint64());
                            continue;
                        }
                    case 3: {
                            if (wireType === 2) {
                                if (!(message.revisions && message.revisions.length))
                                    message.revisions = [];
                                reader.uint64s(message.revisions);
                                continue;
                            }
                            if (wireType !== 0)
                                break;
                            if (!(message.revisions && message.revisions.length))
                                message.revisions = [];
                            message.revisions.push(reader.uint64());
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.revision = value;
                            else
                                delete message.revision;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.at = value;
                            else
                                delete message.at;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.due = value;
                            else
                                delete message.due;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return CompactionSamples;
        })();

        member.CheckUninitialized = (function() {

            /**
             * Properties of a CheckUninitialized.
             * @typedef {Object} quorate.member.CheckUninitialized.$Properties
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a CheckUninitialized.
             * @memberof quorate.member
             * @interface ICheckUninitialized
             * @augments quorate.member.CheckUninitialized.$Properties
             * @deprecated Use quorate.member.CheckUninitialized.$Properties instead.
             */

            /**
             * Shape of a CheckUninitialized.
             * @typedef {quorate.member.CheckUninitialized.$Properties} quorate.member.CheckUninitialized.$Shape
             */

            /**
             * Constructs a new CheckUninitialized.
             * @memberof quorate.member
             * @classdesc Represents a CheckUninitialized.
             * @constructor
             * @param {quorate.member.CheckUninitialized.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const CheckUninitialized = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Encodes the specified CheckUninitialized message. Does not implicitly {@link quorate.member.CheckUninitialized.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.CheckUninitialized
             * @static
             * @param {quorate.member.CheckUninitialized.$Properties} message CheckUninitialized message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            CheckUninitialized.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a CheckUninitialized message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.CheckUninitialized
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.CheckUninitialized & quorate.member.CheckUninitialized.$Shape} CheckUninitialized
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            CheckUninitialized.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.CheckUninitialized();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    reader.skipType(tag & 7, _depth, tag >>> 3);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return CheckUninitialized;
        })();

        member.Introduce = (function() {

            /**
             * Properties of an Introduce.
             * @typedef {Object} quorate.member.Introduce.$Properties
             * @property {string|null} [clusterName] Introduce clusterName
             * @property {number|Long|null} [id] Introduce id
             * @property {quorate.member.Membership.$Properties|null} [membership] Introduce membership
             * @property {boolean|null} [restored] Introduce restored
             * @property {number|Long|null} [incarnation] Introduce incarnation
             * @property {number|Long|null} [storage] Introduce storage
             * @property {number|Long|null} [generation] Introduce generation
             * @property {number|Long|null} [origin] Introduce origin
             * @property {number|null} [format] Introduce format
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an Introduce.
             * @memberof quorate.member
             * @interface IIntroduce
             * @augments quorate.member.Introduce.$Properties
             * @deprecated Use quorate.member.Introduce.$Properties instead.
             */

            /**
             * Shape of an Introduce.
             * @typedef {quorate.member.Introduce.$Properties} quorate.member.Introduce.$Shape
             */

            /**
             * Constructs a new Introduce.
             * @memberof quorate.member
             * @classdesc Represents an Introduce.
             * @constructor
             * @param {quorate.member.Introduce.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Introduce = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Introduce clusterName.
             * @member {string} clusterName
             * @memberof quorate.member.Introduce
             * @instance
             */
            Introduce.prototype.clusterName = "";

            /**
             * Introduce id.
             * @member {number|Long} id
             * @memberof quorate.member.Introduce
             * @instance
             */
            Introduce.prototype.id = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Introduce membership.
             * @member {quorate.member.Membership.$Properties|null|undefined} membership
             * @memberof quorate.member.Introduce
             * @instance
             */
            Introduce.prototype.membership = null;

            /**
             * Introduce restored.
             * @member {boolean} restored
             * @memberof quorate.member.Introduce
             * @instance
             */
            Introduce.prototype.restored = false;

            /**
             * Introduce incarnation.
             * @member {number|Long} incarnation
             * @memberof quorate.member.Introduce
             * @instance
             */
            Introduce.prototype.incarnation = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Introduce storage.
             * @member {number|Long|null|undefined} storage
             * @memberof quorate.member.Introduce
             * @instance
             */
            Introduce.prototype.storage = null;

            /**
             * Introduce generation.
             * @member {number|Long} generation
             * @memberof quorate.member.Introduce
             * @instance
             */
            Introduce.prototype.generation = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Introduce origin.
             * @member {number|Long} origin
             * @memberof quorate.member.Introduce
             * @instance
             */
            Introduce.prototype.origin = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Introduce format.
             * @member {number} format
             * @memberof quorate.member.Introduce
             * @instance
             */
            Introduce.prototype.format = 0;

            // OneOf field names bound to virtual getters and setters
            let $oneOfFields;

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(Introduce.prototype, "_storage", {
                get: $util.oneOfGetter($oneOfFields = ["storage"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            /**
             * Encodes the specified Introduce message. Does not implicitly {@link quorate.member.Introduce.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.Introduce
             * @static
             * @param {quorate.member.Introduce.$Properties} message Introduce message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Introduce.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.clusterName != null && $Object.hasOwnProperty.call(message, "clusterName") && message.clusterName !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.clusterName);
                if (message.id != null && $Object.hasOwnProperty.call(message, "id") && (typeof message.id === "object" ? message.id.low || message.id.high : message.id !== 0))
                    writer.uint32(/* id 2, wireType 1 =*/17).fixed64(message.id);
                if (message.membership != null && $Object.hasOwnProperty.call(message, "membership"))
                    $root.quorate.member.Membership.encode(message.membership, writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.restored != null && $Object.hasOwnProperty.call(message, "restored") && message.restored !== false)
                    writer.uint32(/* id 4, wireType 0 =*/32).bool(message.restored);
                if (message.incarnation != null && $Object.hasOwnProperty.call(message, "incarnation") && (typeof message.incarnation === "object" ? message.incarnation.low || message.incarnation.high : message.incarnation !== 0))
                    writer.uint32(/* id 10, wireType 1 =*/81).fixed64(message.incarnation);
                if (message.storage != null && $Object.hasOwnProperty.call(message, "storage"))
                    writer.uint32(/* id 11, wireType 1 =*/89).fixed64(message.storage);
                if (message.generation != null && $Object.hasOwnProperty.call(message, "generation") && (typeof message.generation === "object" ? message.generation.low || message.generation.high : message.generation !== 0))
                    writer.uint32(/* id 50, wireType 0 =*/400).uint64(message.generation);
                if (message.origin != null && $Object.hasOwnProperty.call(message, "origin") && (typeof message.origin === "object" ? message.origin.low || message.origin.high : message.origin !== 0))
                    writer.uint32(/* id 51, wireType 1 =*/409).fixed64(message.origin);
                if (message.format != null && $Object.hasOwnProperty.call(message, "format") && message.format !== 0)
                    writer.uint32(/* id 90, wireType 0 =*/720).uint32(message.format);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an Introduce message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.Introduce
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.Introduce & quorate.member.Introduce.$Shape} Introduce
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Introduce.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.Introduce();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.clusterName = value;
                            else
                                delete message.clusterName;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.id = value;
                            else
                                delete message.id;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            message.membership = $root.quorate.member.Membership.decode(reader, reader.size(), $undefined, _depth + 1, message.membership);
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.restored = value;
                            else
                                delete message.restored;
                            continue;
                        }
                    case 10: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.incarnation = value;
                            else
                                delete message.incarnation;
                            continue;
                        }
                    case 11: {
                            if (wireType !== 1)
                                break;
                            message.storage = reader.fixed64();
                            message._storage = "storage";
                            continue;
                        }
                    case 50: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.generation = value;
                            else
                                delete message.generation;
                            continue;
                        }
                    case 51: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.origin = value;
                            else
                                delete message.origin;
                            continue;
                        }
                    case 90: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.format = value;
                            else
                                delete message.format;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Introduce;
        })();

        member.Member = (function() {

            /**
             * Properties of a Member.
             * @typedef {Object} quorate.member.Member.$Properties
             * @property {number|Long|null} [id] Member id
             * @property {string|null} [name] Member name
             * @property {string|null} [object] Member object
             * @property {string|null} [region] Member region
             * @property {Array.<string>|null} [peerUrls] Member peerUrls
             * @property {Array.<string>|null} [clientUrls] Member clientUrls
             * @property {boolean|null} [learner] Member learner
             * @property {boolean|null} [joining] Member joining
             * @property {number|Long|null} [incarnation] Member incarnation
             * @property {string|null} [label] Member label
             * @property {boolean|null} [replica] Member replica
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Member.
             * @memberof quorate.member
             * @interface IMember
             * @augments quorate.member.Member.$Properties
             * @deprecated Use quorate.member.Member.$Properties instead.
             */

            /**
             * Shape of a Member.
             * @typedef {quorate.member.Member.$Properties} quorate.member.Member.$Shape
             */

            /**
             * Constructs a new Member.
             * @memberof quorate.member
             * @classdesc Represents a Member.
             * @constructor
             * @param {quorate.member.Member.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Member = function (properties) {
                this.peerUrls = [];
                this.clientUrls = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Member id.
             * @member {number|Long} id
             * @memberof quorate.member.Member
             * @instance
             */
            Member.prototype.id = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Member name.
             * @member {string} name
             * @memberof quorate.member.Member
             * @instance
             */
            Member.prototype.name = "";

            /**
             * Member object.
             * @member {string} object
             * @memberof quorate.member.Member
             * @instance
             */
            Member.prototype.object = "";

            /**
             * Member region.
             * @member {string} region
             * @memberof quorate.member.Member
             * @instance
             */
            Member.prototype.region = "";

            /**
             * Member peerUrls.
             * @member {Array.<string>} peerUrls
             * @memberof quorate.member.Member
             * @instance
             */
            Member.prototype.peerUrls = $util.emptyArray;

            /**
             * Member clientUrls.
             * @member {Array.<string>} clientUrls
             * @memberof quorate.member.Member
             * @instance
             */
            Member.prototype.clientUrls = $util.emptyArray;

            /**
             * Member learner.
             * @member {boolean} learner
             * @memberof quorate.member.Member
             * @instance
             */
            Member.prototype.learner = false;

            /**
             * Member joining.
             * @member {boolean} joining
             * @memberof quorate.member.Member
             * @instance
             */
            Member.prototype.joining = false;

            /**
             * Member incarnation.
             * @member {number|Long} incarnation
             * @memberof quorate.member.Member
             * @instance
             */
            Member.prototype.incarnation = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Member label.
             * @member {string} label
             * @memberof quorate.member.Member
             * @instance
             */
            Member.prototype.label = "";

            /**
             * Member replica.
             * @member {boolean} replica
             * @memberof quorate.member.Member
             * @instance
             */
            Member.prototype.replica = false;

            /**
             * Encodes the specified Member message. Does not implicitly {@link quorate.member.Member.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.Member
             * @static
             * @param {quorate.member.Member.$Properties} message Member message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Member.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.id != null && $Object.hasOwnProperty.call(message, "id") && (typeof message.id === "object" ? message.id.low || message.id.high : message.id !== 0))
                    writer.uint32(/* id 1, wireType 1 =*/9).fixed64(message.id);
                if (message.name != null && $Object.hasOwnProperty.call(message, "name") && message.name !== "")
                    writer.uint32(/* id 2, wireType 2 =*/18).string(message.name);
                if (message.object != null && $Object.hasOwnProperty.call(message, "object") && message.object !== "")
                    writer.uint32(/* id 3, wireType 2 =*/26).string(message.object);
                if (message.region != null && $Object.hasOwnProperty.call(message, "region") && message.region !== "")
                    writer.uint32(/* id 4, wireType 2 =*/34).string(message.region);
                if (message.peerUrls != null && message.peerUrls.length)
                    for (let i = 0; i < message.peerUrls.length; ++i)
                        writer.uint32(/* id 5, wireType 2 =*/42).string(message.peerUrls[i]);
                if (message.clientUrls != null && message.clientUrls.length)
                    for (let i = 0; i < message.clientUrls.length; ++i)
                        writer.uint32(/* id 6, wireType 2 =*/50).string(message.clientUrls[i]);
                if (message.learner != null && $Object.hasOwnProperty.call(message, "learner") && message.learner !== false)
                    writer.uint32(/* id 7, wireType 0 =*/56).bool(message.learner);
                if (message.joining != null && $Object.hasOwnProperty.call(message, "joining") && message.joining !== false)
                    writer.uint32(/* id 20, wireType 0 =*/160).bool(message.joining);
                if (message.incarnation != null && $Object.hasOwnProperty.call(message, "incarnation") && (typeof message.incarnation === "object" ? message.incarnation.low || message.incarnation.high : message.incarnation !== 0))
                    writer.uint32(/* id 21, wireType 1 =*/169).fixed64(message.incarnation);
                if (message.label != null && $Object.hasOwnProperty.call(message, "label") && message.label !== "")
                    writer.uint32(/* id 22, wireType 2 =*/178).string(message.label);
                if (message.replica != null && $Object.hasOwnProperty.call(message, "replica") && message.replica !== false)
                    writer.uint32(/* id 260, wireType 0 =*/2080).bool(message.replica);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Member message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.Member
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.Member & quorate.member.Member.$Shape} Member
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Member.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.Member();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.id = value;
                            else
                                delete message.id;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.name = value;
                            else
                                delete message.name;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.object = value;
                            else
                                delete message.object;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.region = value;
                            else
                                delete message.region;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            if (!(message.peerUrls && message.peerUrls.length))
                                message.peerUrls = [];
                            message.peerUrls.push(reader.stringVerify());
                            continue;
                        }
                    case 6: {
                            if (wireType !== 2)
                                break;
                            if (!(message.clientUrls && message.clientUrls.length))
                                message.clientUrls = [];
                            message.clientUrls.push(reader.stringVerify());
                            continue;
                        }
                    case 7: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.learner = value;
                            else
                                delete message.learner;
                            continue;
                        }
                    case 20: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.joining = value;
                            else
                                delete message.joining;
                            continue;
                        }
                    case 21: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.incarnation = value;
                            else
                                delete message.incarnation;
                            continue;
                        }
                    case 22: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.label = value;
                            else
                                delete message.label;
                            continue;
                        }
                    case 260: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.replica = value;
                            else
                                delete message.replica;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Member;
        })();

        member.Membership = (function() {

            /**
             * Properties of a Membership.
             * @typedef {Object} quorate.member.Membership.$Properties
             * @property {Array.<quorate.member.Member.$Properties>|null} [members] Membership members
             * @property {Array.<number|Long>|null} [removed] Membership removed
             * @property {quorate.member.ConfState.$Properties|null} [conf] Membership conf
             * @property {number|Long|null} [cluster] Membership cluster
             * @property {number|Long|null} [version] Membership version
             * @property {number|Long|null} [generation] Membership generation
             * @property {number|Long|null} [voidUpTo] Membership voidUpTo
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Membership.
             * @memberof quorate.member
             * @interface IMembership
             * @augments quorate.member.Membership.$Properties
             * @deprecated Use quorate.member.Membership.$Properties instead.
             */

            /**
             * Shape of a Membership.
             * @typedef {quorate.member.Membership.$Properties} quorate.member.Membership.$Shape
             */

            /**
             * Constructs a new Membership.
             * @memberof quorate.member
             * @classdesc Represents a Membership.
             * @constructor
             * @param {quorate.member.Membership.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Membership = function (properties) {
                this.members = [];
                this.removed = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Membership members.
             * @member {Array.<quorate.member.Member.$Properties>} members
             * @memberof quorate.member.Membership
             * @instance
             */
            Membership.prototype.members = $util.emptyArray;

            /**
             * Membership removed.
             * @member {Array.<number|Long>} removed
             * @memberof quorate.member.Membership
             * @instance
             */
            Membership.prototype.removed = $util.emptyArray;

            /**
             * Membership conf.
             * @member {quorate.member.ConfState.$Properties|null|undefined} conf
             * @memberof quorate.member.Membership
             * @instance
             */
            Membership.prototype.conf = null;

            /**
             * Membership cluster.
             * @member {number|Long} cluster
             * @memberof quorate.member.Membership
             * @instance
             */
            Membership.prototype.cluster = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Membership version.
             * @member {number|Long} version
             * @memberof quorate.member.Membership
             * @instance
             */
            Membership.prototype.version = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Membership generation.
             * @member {number|Long} generation
             * @memberof quorate.member.Membership
             * @instance
             */
            Membership.prototype.generation = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Membership voidUpTo.
             * @member {number|Long} voidUpTo
             * @memberof quorate.member.Membership
             * @instance
             */
            Membership.prototype.voidUpTo = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified Membership message. Does not implicitly {@link quorate.member.Membership.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.Membership
             * @static
             * @param {quorate.member.Membership.$Properties} message Membership message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Membership.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.members != null && message.members.length)
                    for (let i = 0; i < message.members.length; ++i)
                        $root.quorate.member.Member.encode(message.members[i], writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                if (message.removed != null && message.removed.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).fixed64s(message.removed);
                if (message.conf != null && $Object.hasOwnProperty.call(message, "conf"))
                    $root.quorate.member.ConfState.encode(message.conf, writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.cluster != null && $Object.hasOwnProperty.call(message, "cluster") && (typeof message.cluster === "object" ? message.cluster.low || message.cluster.high : message.cluster !== 0))
                    writer.uint32(/* id 4, wireType 1 =*/33).fixed64(message.cluster);
                if (message.version != null && $Object.hasOwnProperty.call(message, "version") && (typeof message.version === "object" ? message.version.low || message.version.high : message.version !== 0))
                    writer.uint32(/* id 20, wireType 0 =*/160).uint64(message.version);
                if (message.generation != null && $Object.hasOwnProperty.call(message, "generation") && (typeof message.generation === "object" ? message.generation.low || message.generation.high : message.generation !== 0))
                    writer.uint32(/* id 21, wireType 0 =*/168).uint64(message.generation);
                if (message.voidUpTo != null && $Object.hasOwnProperty.call(message, "voidUpTo") && (typeof message.voidUpTo === "object" ? message.voidUpTo.low || message.voidUpTo.high : message.voidUpTo !== 0))
                    writer.uint32(/* id 22, wireType 0 =*/176).uint64(message.voidUpTo);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Membership message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.Membership
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.Membership & quorate.member.Membership.$Shape} Membership
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Membership.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.Membership();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if (!(message.members && message.members.length))
                                message.members = [];
                            message.members.push($root.quorate.member.Member.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 2: {
                            if (wireType === 2) {
                                if (!(message.removed && message.removed.length))
                                    message.removed = [];
                                reader.fixed64s(message.removed);
                                continue;
                            }
                            if (wireType !== 1)
                                break;
                            if (!(message.removed && message.removed.length))
                                message.removed = [];
                            message.removed.push(reader.fixed64());
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            message.conf = $root.quorate.member.ConfState.decode(reader, reader.size(), $undefined, _depth + 1, message.conf);
                            continue;
                        }
                    case 4: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.cluster = value;
                            else
                                delete message.cluster;
                            continue;
                        }
                    case 20: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.version = value;
                            else
                                delete message.version;
                            continue;
                        }
                    case 21: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.generation = value;
                            else
                                delete message.generation;
                            continue;
                        }
                    case 22: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.voidUpTo = value;
                            else
                                delete message.voidUpTo;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Membership;
        })();

        member.SnapshotStep = (function() {

            /**
             * Properties of a SnapshotStep.
             * @typedef {Object} quorate.member.SnapshotStep.$Properties
             * @property {Uint8Array|null} [transfer] SnapshotStep transfer
             * @property {Uint8Array|null} [header] SnapshotStep header
             * @property {quorate.member.RaftMessage.$Properties|null} [message] SnapshotStep message
             * @property {quorate.member.Membership.$Properties|null} [membership] SnapshotStep membership
             * @property {Uint8Array|null} [cursor] SnapshotStep cursor
             * @property {Uint8Array|null} [data] SnapshotStep data
             * @property {quorate.member.Flags.$Properties|null} [flags] SnapshotStep flags
             * @property {quorate.member.Clusters.$Properties|null} [clusters] SnapshotStep clusters
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a SnapshotStep.
             * @memberof quorate.member
             * @interface ISnapshotStep
             * @augments quorate.member.SnapshotStep.$Properties
             * @deprecated Use quorate.member.SnapshotStep.$Properties instead.
             */

            /**
             * Shape of a SnapshotStep.
             * @typedef {quorate.member.SnapshotStep.$Properties} quorate.member.SnapshotStep.$Shape
             */

            /**
             * Constructs a new SnapshotStep.
             * @memberof quorate.member
             * @classdesc Represents a SnapshotStep.
             * @constructor
             * @param {quorate.member.SnapshotStep.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const SnapshotStep = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * SnapshotStep transfer.
             * @member {Uint8Array} transfer
             * @memberof quorate.member.SnapshotStep
             * @instance
             */
            SnapshotStep.prototype.transfer = $util.newBuffer([]);

            /**
             * SnapshotStep header.
             * @member {Uint8Array} header
             * @memberof quorate.member.SnapshotStep
             * @instance
             */
            SnapshotStep.prototype.header = $util.newBuffer([]);

            /**
             * SnapshotStep message.
             * @member {quorate.member.RaftMessage.$Properties|null|undefined} message
             * @memberof quorate.member.SnapshotStep
             * @instance
             */
            SnapshotStep.prototype.message = null;

            /**
             * SnapshotStep membership.
             * @member {quorate.member.Membership.$Properties|null|undefined} membership
             * @memberof quorate.member.SnapshotStep
             * @instance
             */
            SnapshotStep.prototype.membership = null;

            /**
             * SnapshotStep cursor.
             * @member {Uint8Array} cursor
             * @memberof quorate.member.SnapshotStep
             * @instance
             */
            SnapshotStep.prototype.cursor = $util.newBuffer([]);

            /**
             * SnapshotStep data.
             * @member {Uint8Array} data
             * @memberof quorate.member.SnapshotStep
             * @instance
             */
            SnapshotStep.prototype.data = $util.newBuffer([]);

            /**
             * SnapshotStep flags.
             * @member {quorate.member.Flags.$Properties|null|undefined} flags
             * @memberof quorate.member.SnapshotStep
             * @instance
             */
            SnapshotStep.prototype.flags = null;

            /**
             * SnapshotStep clusters.
             * @member {quorate.member.Clusters.$Properties|null|undefined} clusters
             * @memberof quorate.member.SnapshotStep
             * @instance
             */
            SnapshotStep.prototype.clusters = null;

            /**
             * Encodes the specified SnapshotStep message. Does not implicitly {@link quorate.member.SnapshotStep.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.SnapshotStep
             * @static
             * @param {quorate.member.SnapshotStep.$Properties} message SnapshotStep message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            SnapshotStep.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.transfer != null && $Object.hasOwnProperty.call(message, "transfer") && message.transfer.length)
                    writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.transfer);
                if (message.header != null && $Object.hasOwnProperty.call(message, "header") && message.header.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.header);
                if (message.message != null && $Object.hasOwnProperty.call(message, "message"))
                    $root.quorate.member.RaftMessage.encode(message.message, writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.membership != null && $Object.hasOwnProperty.call(message, "membership"))
                    $root.quorate.member.Membership.encode(message.membership, writer.uint32(/* id 4, wireType 2 =*/34).fork(), _depth + 1).ldelim();
                if (message.cursor != null && $Object.hasOwnProperty.call(message, "cursor") && message.cursor.length)
                    writer.uint32(/* id 5, wireType 2 =*/42).bytes(message.cursor);
                if (message.data != null && $Object.hasOwnProperty.call(message, "data") && message.data.length)
                    writer.uint32(/* id 6, wireType 2 =*/50).bytes(message.data);
                if (message.flags != null && $Object.hasOwnProperty.call(message, "flags"))
                    $root.quorate.member.Flags.encode(message.flags, writer.uint32(/* id 20, wireType 2 =*/162).fork(), _depth + 1).ldelim();
                if (message.clusters != null && $Object.hasOwnProperty.call(message, "clusters"))
                    $root.quorate.member.Clusters.encode(message.clusters, writer.uint32(/* id 50, wireType 2 =*/402).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a SnapshotStep message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.SnapshotStep
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.SnapshotStep & quorate.member.SnapshotStep.$Shape} SnapshotStep
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            SnapshotStep.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.SnapshotStep();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.transfer = value;
                            else
                                delete message.transfer;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.header = value;
                            else
                                delete message.header;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            message.message = $root.quorate.member.RaftMessage.decode(reader, reader.size(), $undefined, _depth + 1, message.message);
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            message.membership = $root.quorate.member.Membership.decode(reader, reader.size(), $undefined, _depth + 1, message.membership);
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.cursor = value;
                            else
                                delete message.cursor;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.data = value;
                            else
                                delete message.data;
                            continue;
                        }
                    case 20: {
                            if (wireType !== 2)
                                break;
                            message.flags = $root.quorate.member.Flags.decode(reader, reader.size(), $undefined, _depth + 1, message.flags);
                            continue;
                        }
                    case 50: {
                            if (wireType !== 2)
                                break;
                            message.clusters = $root.quorate.member.Clusters.decode(reader, reader.size(), $undefined, _depth + 1, message.clusters);
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return SnapshotStep;
        })();

        member.Flags = (function() {

            /**
             * Properties of a Flags.
             * @typedef {Object} quorate.member.Flags.$Properties
             * @property {number|null} [version] Flags version
             * @property {Array.<quorate.member.Alarm.$Properties>|null} [alarms] Flags alarms
             * @property {string|null} [downgrade] Flags downgrade
             * @property {number|null} [format] Flags format
             * @property {number|Long|null} [lifetimeVersion] Flags lifetimeVersion
             * @property {number|null} [cacheLifetimeMs] Flags cacheLifetimeMs
             * @property {number|null} [settleLifetimeMs] Flags settleLifetimeMs
             * @property {Array.<quorate.member.Member.$Properties>|null} [unconfirmed] Flags unconfirmed
             * @property {Array.<number|Long>|null} [expired] Flags expired
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Flags.
             * @memberof quorate.member
             * @interface IFlags
             * @augments quorate.member.Flags.$Properties
             * @deprecated Use quorate.member.Flags.$Properties instead.
             */

            /**
             * Shape of a Flags.
             * @typedef {quorate.member.Flags.$Properties} quorate.member.Flags.$Shape
             */

            /**
             * Constructs a new Flags.
             * @memberof quorate.member
             * @classdesc Represents a Flags.
             * @constructor
             * @param {quorate.member.Flags.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Flags = function (properties) {
                this.alarms = [];
                this.unconfirmed = [];
                this.expired = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Flags version.
             * @member {number} version
             * @memberof quorate.member.Flags
             * @instance
             */
            Flags.prototype.version = 0;

            /**
             * Flags alarms.
             * @member {Array.<quorate.member.Alarm.$Properties>} alarms
             * @memberof quorate.member.Flags
             * @instance
             */
            Flags.prototype.alarms = $util.emptyArray;

            /**
             * Flags downgrade.
             * @member {string} downgrade
             * @memberof quorate.member.Flags
             * @instance
             */
            Flags.prototype.downgrade = "";

            /**
             * Flags format.
             * @member {number} format
             * @memberof quorate.member.Flags
             * @instance
             */
            Flags.prototype.format = 0;

            /**
             * Flags lifetimeVersion.
             * @member {number|Long} lifetimeVersion
             * @memberof quorate.member.Flags
             * @instance
             */
            Flags.prototype.lifetimeVersion = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Flags cacheLifetimeMs.
             * @member {number} cacheLifetimeMs
             * @memberof quorate.member.Flags
             * @instance
             */
            Flags.prototype.cacheLifetimeMs = 0;

            /**
             * Flags settleLifetimeMs.
             * @member {number} settleLifetimeMs
             * @memberof quorate.member.Flags
             * @instance
             */
            Flags.prototype.settleLifetimeMs = 0;

            /**
             * Flags unconfirmed.
             * @member {Array.<quorate.member.Member.$Properties>} unconfirmed
             * @memberof quorate.member.Flags
             * @instance
             */
            Flags.prototype.unconfirmed = $util.emptyArray;

            /**
             * Flags expired.
             * @member {Array.<number|Long>} expired
             * @memberof quorate.member.Flags
             * @instance
             */
            Flags.prototype.expired = $util.emptyArray;

            /**
             * Encodes the specified Flags message. Does not implicitly {@link quorate.member.Flags.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.Flags
             * @static
             * @param {quorate.member.Flags.$Properties} message Flags message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Flags.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.version != null && $Object.hasOwnProperty.call(message, "version") && message.version !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.version);
                if (message.alarms != null && message.alarms.length)
                    for (let i = 0; i < message.alarms.length; ++i)
                        $root.quorate.member.Alarm.encode(message.alarms[i], writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.downgrade != null && $Object.hasOwnProperty.call(message, "downgrade") && message.downgrade !== "")
                    writer.uint32(/* id 3, wireType 2 =*/26).string(message.downgrade);
                if (message.format != null && $Object.hasOwnProperty.call(message, "format") && message.format !== 0)
                    writer.uint32(/* id 90, wireType 0 =*/720).uint32(message.format);
                if (message.lifetimeVersion != null && $Object.hasOwnProperty.call(message, "lifetimeVersion") && (typeof message.lifetimeVersion === "object" ? message.lifetimeVersion.low || message.lifetimeVersion.high : message.lifetimeVersion !== 0))
                    writer.uint32(/* id 250, wireType 0 =*/2000).uint64(message.lifetimeVersion);
                if (message.cacheLifetimeMs != null && $Object.hasOwnProperty.call(message, "cacheLifetimeMs") && message.cacheLifetimeMs !== 0)
                    writer.uint32(/* id 251, wireType 0 =*/2008).uint32(message.cacheLifetimeMs);
                if (message.settleLifetimeMs != null && $Object.hasOwnProperty.call(message, "settleLifetimeMs") && message.settleLifetimeMs !== 0)
                    writer.uint32(/* id 252, wireType 0 =*/2016).uint32(message.settleLifetimeMs);
                if (message.unconfirmed != null && message.unconfirmed.length)
                    for (let i = 0; i < message.unconfirmed.length; ++i)
                        $root.quorate.member.Member.encode(message.unconfirmed[i], writer.uint32(/* id 253, wireType 2 =*/2026).fork(), _depth + 1).ldelim();
                if (message.expired != null && message.expired.length)
                    writer.uint32(/* id 254, wireType 2 =*/2034).fixed64s(message.expired);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Flags message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.Flags
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.Flags & quorate.member.Flags.$Shape} Flags
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Flags.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.Flags();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.version = value;
                            else
                                delete message.version;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if (!(message.alarms && message.alarms.length))
                                message.alarms = [];
                            message.alarms.push($root.quorate.member.Alarm.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.downgrade = value;
                            else
                                delete message.downgrade;
                            continue;
                        }
                    case 90: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.format = value;
                            else
                                delete message.format;
                            continue;
                        }
                    case 250: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.lifetimeVersion = value;
                            else
                                delete message.lifetimeVersion;
                            continue;
                        }
                    case 251: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.cacheLifetimeMs = value;
                            else
                                delete message.cacheLifetimeMs;
                            continue;
                        }
                    case 252: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.settleLifetimeMs = value;
                            else
                                delete message.settleLifetimeMs;
                            continue;
                        }
                    case 253: {
                            if (wireType !== 2)
                                break;
                            if (!(message.unconfirmed && message.unconfirmed.length))
                                message.unconfirmed = [];
                            message.unconfirmed.push($root.quorate.member.Member.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 254: {
                            if (wireType === 2) {
                                if (!(message.expired && message.expired.length))
                                    message.expired = [];
                                reader.fixed64s(message.expired);
                                continue;
                            }
                            if (wireType !== 1)
                                break;
                            if (!(message.expired && message.expired.length))
                                message.expired = [];
                            message.expired.push(reader.fixed64());
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Flags;
        })();

        member.FormatStatus = (function() {

            /**
             * Properties of a FormatStatus.
             * @typedef {Object} quorate.member.FormatStatus.$Properties
             * @property {number|null} [format] FormatStatus format
             * @property {number|null} [maxFormat] FormatStatus maxFormat
             * @property {string|null} [release] FormatStatus release
             * @property {quorate.member.MemberAddresses.$Properties|null} [addresses] FormatStatus addresses
             * @property {boolean|null} [safeMode] FormatStatus safeMode
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a FormatStatus.
             * @memberof quorate.member
             * @interface IFormatStatus
             * @augments quorate.member.FormatStatus.$Properties
             * @deprecated Use quorate.member.FormatStatus.$Properties instead.
             */

            /**
             * Shape of a FormatStatus.
             * @typedef {quorate.member.FormatStatus.$Properties} quorate.member.FormatStatus.$Shape
             */

            /**
             * Constructs a new FormatStatus.
             * @memberof quorate.member
             * @classdesc Represents a FormatStatus.
             * @constructor
             * @param {quorate.member.FormatStatus.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const FormatStatus = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * FormatStatus format.
             * @member {number} format
             * @memberof quorate.member.FormatStatus
             * @instance
             */
            FormatStatus.prototype.format = 0;

            /**
             * FormatStatus maxFormat.
             * @member {number} maxFormat
             * @memberof quorate.member.FormatStatus
             * @instance
             */
            FormatStatus.prototype.maxFormat = 0;

            /**
             * FormatStatus release.
             * @member {string} release
             * @memberof quorate.member.FormatStatus
             * @instance
             */
            FormatStatus.prototype.release = "";

            /**
             * FormatStatus addresses.
             * @member {quorate.member.MemberAddresses.$Properties|null|undefined} addresses
             * @memberof quorate.member.FormatStatus
             * @instance
             */
            FormatStatus.prototype.addresses = null;

            /**
             * FormatStatus safeMode.
             * @member {boolean} safeMode
             * @memberof quorate.member.FormatStatus
             * @instance
             */
            FormatStatus.prototype.safeMode = false;

            /**
             * Encodes the specified FormatStatus message. Does not implicitly {@link quorate.member.FormatStatus.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.FormatStatus
             * @static
             * @param {quorate.member.FormatStatus.$Properties} message FormatStatus message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            FormatStatus.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.format != null && $Object.hasOwnProperty.call(message, "format") && message.format !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.format);
                if (message.maxFormat != null && $Object.hasOwnProperty.call(message, "maxFormat") && message.maxFormat !== 0)
                    writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.maxFormat);
                if (message.release != null && $Object.hasOwnProperty.call(message, "release") && message.release !== "")
                    writer.uint32(/* id 3, wireType 2 =*/26).string(message.release);
                if (message.addresses != null && $Object.hasOwnProperty.call(message, "addresses"))
                    $root.quorate.member.MemberAddresses.encode(message.addresses, writer.uint32(/* id 4, wireType 2 =*/34).fork(), _depth + 1).ldelim();
                if (message.safeMode != null && $Object.hasOwnProperty.call(message, "safeMode") && message.safeMode !== false)
                    writer.uint32(/* id 5, wireType 0 =*/40).bool(message.safeMode);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a FormatStatus message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.FormatStatus
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.FormatStatus & quorate.member.FormatStatus.$Shape} FormatStatus
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            FormatStatus.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.FormatStatus();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.format = value;
                            else
                                delete message.format;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.maxFormat = value;
                            else
                                delete message.maxFormat;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.release = value;
                            else
                                delete message.release;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            message.addresses = $root.quorate.member.MemberAddresses.decode(reader, reader.size(), $undefined, _depth + 1, message.addresses);
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.safeMode = value;
                            else
                                delete message.safeMode;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return FormatStatus;
        })();

        member.FormatChange = (function() {

            /**
             * Properties of a FormatChange.
             * @typedef {Object} quorate.member.FormatChange.$Properties
             * @property {number|null} [format] FormatChange format
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a FormatChange.
             * @memberof quorate.member
             * @interface IFormatChange
             * @augments quorate.member.FormatChange.$Properties
             * @deprecated Use quorate.member.FormatChange.$Properties instead.
             */

            /**
             * Shape of a FormatChange.
             * @typedef {quorate.member.FormatChange.$Properties} quorate.member.FormatChange.$Shape
             */

            /**
             * Constructs a new FormatChange.
             * @memberof quorate.member
             * @classdesc Represents a FormatChange.
             * @constructor
             * @param {quorate.member.FormatChange.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const FormatChange = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * FormatChange format.
             * @member {number} format
             * @memberof quorate.member.FormatChange
             * @instance
             */
            FormatChange.prototype.format = 0;

            /**
             * Encodes the specified FormatChange message. Does not implicitly {@link quorate.member.FormatChange.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.FormatChange
             * @static
             * @param {quorate.member.FormatChange.$Properties} message FormatChange message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            FormatChange.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.format != null && $Object.hasOwnProperty.call(message, "format") && message.format !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.format);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a FormatChange message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.FormatChange
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.FormatChange & quorate.member.FormatChange.$Shape} FormatChange
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            FormatChange.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.FormatChange();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.format = value;
                            else
                                delete message.format;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return FormatChange;
        })();

        member.Alarm = (function() {

            /**
             * Properties of an Alarm.
             * @typedef {Object} quorate.member.Alarm.$Properties
             * @property {number|Long|null} [member] Alarm member
             * @property {number|null} [type] Alarm type
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an Alarm.
             * @memberof quorate.member
             * @interface IAlarm
             * @augments quorate.member.Alarm.$Properties
             * @deprecated Use quorate.member.Alarm.$Properties instead.
             */

            /**
             * Shape of an Alarm.
             * @typedef {quorate.member.Alarm.$Properties} quorate.member.Alarm.$Shape
             */

            /**
             * Constructs a new Alarm.
             * @memberof quorate.member
             * @classdesc Represents an Alarm.
             * @constructor
             * @param {quorate.member.Alarm.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Alarm = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Alarm member.
             * @member {number|Long} member
             * @memberof quorate.member.Alarm
             * @instance
             */
            Alarm.prototype.member = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Alarm type.
             * @member {number} type
             * @memberof quorate.member.Alarm
             * @instance
             */
            Alarm.prototype.type = 0;

            /**
             * Encodes the specified Alarm message. Does not implicitly {@link quorate.member.Alarm.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.Alarm
             * @static
             * @param {quorate.member.Alarm.$Properties} message Alarm message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Alarm.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.member != null && $Object.hasOwnProperty.call(message, "member") && (typeof message.member === "object" ? message.member.low || message.member.high : message.member !== 0))
                    writer.uint32(/* id 1, wireType 1 =*/9).fixed64(message.member);
                if (message.type != null && $Object.hasOwnProperty.call(message, "type") && message.type !== 0)
                    writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.type);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an Alarm message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.Alarm
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.Alarm & quorate.member.Alarm.$Shape} Alarm
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Alarm.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.Alarm();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.member = value;
                            else
                                delete message.member;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.type = value;
                            else
                                delete message.type;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Alarm;
        })();

        member.SnapshotProgress = (function() {

            /**
             * Properties of a SnapshotProgress.
             * @typedef {Object} quorate.member.SnapshotProgress.$Properties
             * @property {boolean|null} [empty] SnapshotProgress empty
             * @property {number|Long|null} [revision] SnapshotProgress revision
             * @property {number|Long|null} [index] SnapshotProgress index
             * @property {boolean|null} [clearing] SnapshotProgress clearing
             * @property {Uint8Array|null} [cursor] SnapshotProgress cursor
             * @property {boolean|null} [done] SnapshotProgress done
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a SnapshotProgress.
             * @memberof quorate.member
             * @interface ISnapshotProgress
             * @augments quorate.member.SnapshotProgress.$Properties
             * @deprecated Use quorate.member.SnapshotProgress.$Properties instead.
             */

            /**
             * Shape of a SnapshotProgress.
             * @typedef {quorate.member.SnapshotProgress.$Properties} quorate.member.SnapshotProgress.$Shape
             */

            /**
             * Constructs a new SnapshotProgress.
             * @memberof quorate.member
             * @classdesc Represents a SnapshotProgress.
             * @constructor
             * @param {quorate.member.SnapshotProgress.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const SnapshotProgress = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * SnapshotProgress empty.
             * @member {boolean} empty
             * @memberof quorate.member.SnapshotProgress
             * @instance
             */
            SnapshotProgress.prototype.empty = false;

            /**
             * SnapshotProgress revision.
             * @member {number|Long} revision
             * @memberof quorate.member.SnapshotProgress
             * @instance
             */
            SnapshotProgress.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SnapshotProgress index.
             * @member {number|Long} index
             * @memberof quorate.member.SnapshotProgress
             * @instance
             */
            SnapshotProgress.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SnapshotProgress clearing.
             * @member {boolean} clearing
             * @memberof quorate.member.SnapshotProgress
             * @instance
             */
            SnapshotProgress.prototype.clearing = false;

            /**
             * SnapshotProgress cursor.
             * @member {Uint8Array} cursor
             * @memberof quorate.member.SnapshotProgress
             * @instance
             */
            SnapshotProgress.prototype.cursor = $util.newBuffer([]);

            /**
             * SnapshotProgress done.
             * @member {boolean} done
             * @memberof quorate.member.SnapshotProgress
             * @instance
             */
            SnapshotProgress.prototype.done = false;

            /**
             * Encodes the specified SnapshotProgress message. Does not implicitly {@link quorate.member.SnapshotProgress.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.SnapshotProgress
             * @static
             * @param {quorate.member.SnapshotProgress.$Properties} message SnapshotProgress message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            SnapshotProgress.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.empty != null && $Object.hasOwnProperty.call(message, "empty") && message.empty !== false)
                    writer.uint32(/* id 1, wireType 0 =*/8).bool(message.empty);
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.revision);
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.index);
                if (message.clearing != null && $Object.hasOwnProperty.call(message, "clearing") && message.clearing !== false)
                    writer.uint32(/* id 4, wireType 0 =*/32).bool(message.clearing);
                if (message.cursor != null && $Object.hasOwnProperty.call(message, "cursor") && message.cursor.length)
                    writer.uint32(/* id 5, wireType 2 =*/42).bytes(message.cursor);
                if (message.done != null && $Object.hasOwnProperty.call(message, "done") && message.done !== false)
                    writer.uint32(/* id 6, wireType 0 =*/48).bool(message.done);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a SnapshotProgress message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.SnapshotProgress
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.SnapshotProgress & quorate.member.SnapshotProgress.$Shape} SnapshotProgress
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            SnapshotProgress.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.SnapshotProgress();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.empty = value;
                            else
                                delete message.empty;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.revision = value;
                            else
                                delete message.revision;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.index = value;
                            else
                                delete message.index;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.clearing = value;
                            else
                                delete message.clearing;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.cursor = value;
                            else
                                delete message.cursor;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.done = value;
                            else
                                delete message.done;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return SnapshotProgress;
        })();

        member.Sleep = (function() {

            /**
             * Properties of a Sleep.
             * @typedef {Object} quorate.member.Sleep.$Properties
             * @property {number|Long|null} [term] Sleep term
             * @property {number|Long|null} [index] Sleep index
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Sleep.
             * @memberof quorate.member
             * @interface ISleep
             * @augments quorate.member.Sleep.$Properties
             * @deprecated Use quorate.member.Sleep.$Properties instead.
             */

            /**
             * Shape of a Sleep.
             * @typedef {quorate.member.Sleep.$Properties} quorate.member.Sleep.$Shape
             */

            /**
             * Constructs a new Sleep.
             * @memberof quorate.member
             * @classdesc Represents a Sleep.
             * @constructor
             * @param {quorate.member.Sleep.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Sleep = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Sleep term.
             * @member {number|Long} term
             * @memberof quorate.member.Sleep
             * @instance
             */
            Sleep.prototype.term = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Sleep index.
             * @member {number|Long} index
             * @memberof quorate.member.Sleep
             * @instance
             */
            Sleep.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified Sleep message. Does not implicitly {@link quorate.member.Sleep.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.Sleep
             * @static
             * @param {quorate.member.Sleep.$Properties} message Sleep message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Sleep.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.term != null && $Object.hasOwnProperty.call(message, "term") && (typeof message.term === "object" ? message.term.low || message.term.high : message.term !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.term);
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.index);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Sleep message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.Sleep
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.Sleep & quorate.member.Sleep.$Shape} Sleep
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Sleep.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.Sleep();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.term = value;
                            else
                                delete message.term;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.index = value;
                            else
                                delete message.index;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Sleep;
        })();

        member.PeerResponse = (function() {

            /**
             * Properties of a PeerResponse.
             * @typedef {Object} quorate.member.PeerResponse.$Properties
             * @property {number|null} [version] PeerResponse version
             * @property {number|Long|null} [boot] PeerResponse boot
             * @property {number|Long|null} [from] PeerResponse from
             * @property {Array.<quorate.member.RaftMessage.$Properties>|null} [messages] PeerResponse messages
             * @property {string|null} [rejection] PeerResponse rejection
             * @property {boolean|null} [uninitialized] PeerResponse uninitialized
             * @property {quorate.member.SnapshotProgress.$Properties|null} [snapshot] PeerResponse snapshot
             * @property {boolean|null} [wantsSnapshot] PeerResponse wantsSnapshot
             * @property {boolean|null} [noState] PeerResponse noState
             * @property {boolean|null} [asleep] PeerResponse asleep
             * @property {quorate.member.LeaseMessage.$Properties|null} [lease] PeerResponse lease
             * @property {number|Long|null} [incarnation] PeerResponse incarnation
             * @property {quorate.member.RemovedMember.$Properties|null} [removedMember] PeerResponse removedMember
             * @property {quorate.member.Removal.$Properties|null} [removal] PeerResponse removal
             * @property {number|Long|null} [storage] PeerResponse storage
             * @property {string|null} [colo] PeerResponse colo
             * @property {quorate.member.HashResponse.$Properties|null} [hash] PeerResponse hash
             * @property {quorate.member.LogEnd.$Properties|null} [logEnd] PeerResponse logEnd
             * @property {number|null} [maxFormat] PeerResponse maxFormat
             * @property {number|null} [warmMs] PeerResponse warmMs
             * @property {boolean|null} [hasReaders] PeerResponse hasReaders
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a PeerResponse.
             * @memberof quorate.member
             * @interface IPeerResponse
             * @augments quorate.member.PeerResponse.$Properties
             * @deprecated Use quorate.member.PeerResponse.$Properties instead.
             */

            /**
             * Shape of a PeerResponse.
             * @typedef {quorate.member.PeerResponse.$Properties} quorate.member.PeerResponse.$Shape
             */

            /**
             * Constructs a new PeerResponse.
             * @memberof quorate.member
             * @classdesc Represents a PeerResponse.
             * @constructor
             * @param {quorate.member.PeerResponse.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const PeerResponse = function (properties) {
                this.messages = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * PeerResponse version.
             * @member {number} version
             * @memberof quorate.member.PeerResponse
             * @instance
             */
            PeerResponse.prototype.version = 0;

            /**
             * PeerResponse boot.
             * @member {number|Long} boot
             * @memberof quorate.member.PeerResponse
             * @instance
             */
            PeerResponse.prototype.boot = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * PeerResponse from.
             * @member {number|Long} from
             * @memberof quorate.member.PeerResponse
             * @instance
             */
            PeerResponse.prototype.from = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * PeerResponse messages.
             * @member {Array.<quorate.member.RaftMessage.$Properties>} messages
             * @memberof quorate.member.PeerResponse
             * @instance
             */
            PeerResponse.prototype.messages = $util.emptyArray;

            /**
             * PeerResponse rejection.
             * @member {string} rejection
             * @memberof quorate.member.PeerResponse
             * @instance
             */
            PeerResponse.prototype.rejection = "";

            /**
             * PeerResponse uninitialized.
             * @member {boolean} uninitialized
             * @memberof quorate.member.PeerResponse
             * @instance
             */
            PeerResponse.prototype.uninitialized = false;

            /**
             * PeerResponse snapshot.
             * @member {quorate.member.SnapshotProgress.$Properties|null|undefined} snapshot
             * @memberof quorate.member.PeerResponse
             * @instance
             */
            PeerResponse.prototype.snapshot = null;

            /**
             * PeerResponse wantsSnapshot.
             * @member {boolean} wantsSnapshot
             * @memberof quorate.member.PeerResponse
             * @instance
             */
            PeerResponse.prototype.wantsSnapshot = false;

            /**
             * PeerResponse noState.
             * @member {boolean} noState
             * @memberof quorate.member.PeerResponse
             * @instance
             */
            PeerResponse.prototype.noState = false;

            /**
             * PeerResponse asleep.
             * @member {boolean} asleep
             * @memberof quorate.member.PeerResponse
             * @instance
             */
            PeerResponse.prototype.asleep = false;

            /**
             * PeerResponse lease.
             * @member {quorate.member.LeaseMessage.$Properties|null|undefined} lease
             * @memberof quorate.member.PeerResponse
             * @instance
             */
            PeerResponse.prototype.lease = null;

            /**
             * PeerResponse incarnation.
             * @member {number|Long} incarnation
             * @memberof quorate.member.PeerResponse
             * @instance
             */
            PeerResponse.prototype.incarnation = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * PeerResponse removedMember.
             * @member {quorate.member.RemovedMember.$Properties|null|undefined} removedMember
             * @memberof quorate.member.PeerResponse
             * @instance
             */
            PeerResponse.prototype.removedMember = null;

            /**
             * PeerResponse removal.
             * @member {quorate.member.Removal.$Properties|null|undefined} removal
             * @memberof quorate.member.PeerResponse
             * @instance
             */
            PeerResponse.prototype.removal = null;

            /**
             * PeerResponse storage.
             * @member {number|Long|null|undefined} storage
             * @memberof quorate.member.PeerResponse
             * @instance
             */
            PeerResponse.prototype.storage = null;

            /**
             * PeerResponse colo.
             * @member {string} colo
             * @memberof quorate.member.PeerResponse
             * @instance
             */
            PeerResponse.prototype.colo = "";

            /**
             * PeerResponse hash.
             * @member {quorate.member.HashResponse.$Properties|null|undefined} hash
             * @memberof quorate.member.PeerResponse
             * @instance
             */
            PeerResponse.prototype.hash = null;

            /**
             * PeerResponse logEnd.
             * @member {quorate.member.LogEnd.$Properties|null|undefined} logEnd
             * @memberof quorate.member.PeerResponse
             * @instance
             */
            PeerResponse.prototype.logEnd = null;

            /**
             * PeerResponse maxFormat.
             * @member {number} maxFormat
             * @memberof quorate.member.PeerResponse
             * @instance
             */
            PeerResponse.prototype.maxFormat = 0;

            /**
             * PeerResponse warmMs.
             * @member {number} warmMs
             * @memberof quorate.member.PeerResponse
             * @instance
             */
            PeerResponse.prototype.warmMs = 0;

            /**
             * PeerResponse hasReaders.
             * @member {boolean} hasReaders
             * @memberof quorate.member.PeerResponse
             * @instance
             */
            PeerResponse.prototype.hasReaders = false;

            // OneOf field names bound to virtual getters and setters
            let $oneOfFields;

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(PeerResponse.prototype, "_storage", {
                get: $util.oneOfGetter($oneOfFields = ["storage"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            /**
             * Encodes the specified PeerResponse message. Does not implicitly {@link quorate.member.PeerResponse.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.PeerResponse
             * @static
             * @param {quorate.member.PeerResponse.$Properties} message PeerResponse message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            PeerResponse.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.version != null && $Object.hasOwnProperty.call(message, "version") && message.version !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.version);
                if (message.boot != null && $Object.hasOwnProperty.call(message, "boot") && (typeof message.boot === "object" ? message.boot.low || message.boot.high : message.boot !== 0))
                    writer.uint32(/* id 2, wireType 1 =*/17).fixed64(message.boot);
                if (message.from != null && $Object.hasOwnProperty.call(message, "from") && (typeof message.from === "object" ? message.from.low || message.from.high : message.from !== 0))
                    writer.uint32(/* id 3, wireType 1 =*/25).fixed64(message.from);
                if (message.messages != null && message.messages.length)
                    for (let i = 0; i < message.messages.length; ++i)
                        $root.quorate.member.RaftMessage.encode(message.messages[i], writer.uint32(/* id 4, wireType 2 =*/34).fork(), _depth + 1).ldelim();
                if (message.rejection != null && $Object.hasOwnProperty.call(message, "rejection") && message.rejection !== "")
                    writer.uint32(/* id 5, wireType 2 =*/42).string(message.rejection);
                if (message.uninitialized != null && $Object.hasOwnProperty.call(message, "uninitialized") && message.uninitialized !== false)
                    writer.uint32(/* id 6, wireType 0 =*/48).bool(message.uninitialized);
                if (message.snapshot != null && $Object.hasOwnProperty.call(message, "snapshot"))
                    $root.quorate.member.SnapshotProgress.encode(message.snapshot, writer.uint32(/* id 7, wireType 2 =*/58).fork(), _depth + 1).ldelim();
                if (message.wantsSnapshot != null && $Object.hasOwnProperty.call(message, "wantsSnapshot") && message.wantsSnapshot !== false)
                    writer.uint32(/* id 8, wireType 0 =*/64).bool(message.wantsSnapshot);
                if (message.asleep != null && $Object.hasOwnProperty.call(message, "asleep") && message.asleep !== false)
                    writer.uint32(/* id 9, wireType 0 =*/72).bool(message.asleep);
                if (message.lease != null && $Object.hasOwnProperty.call(message, "lease"))
                    $root.quorate.member.LeaseMessage.encode(message.lease, writer.uint32(/* id 10, wireType 2 =*/82).fork(), _depth + 1).ldelim();
                if (message.noState != null && $Object.hasOwnProperty.call(message, "noState") && message.noState !== false)
                    writer.uint32(/* id 13, wireType 0 =*/104).bool(message.noState);
                if (message.warmMs != null && $Object.hasOwnProperty.call(message, "warmMs") && message.warmMs !== 0)
                    writer.uint32(/* id 14, wireType 0 =*/112).uint32(message.warmMs);
                if (message.hasReaders != null && $Object.hasOwnProperty.call(message, "hasReaders") && message.hasReaders !== false)
                    writer.uint32(/* id 15, wireType 0 =*/120).bool(message.hasReaders);
                if (message.incarnation != null && $Object.hasOwnProperty.call(message, "incarnation") && (typeof message.incarnation === "object" ? message.incarnation.low || message.incarnation.high : message.incarnation !== 0))
                    writer.uint32(/* id 20, wireType 1 =*/161).fixed64(message.incarnation);
                if (message.removedMember != null && $Object.hasOwnProperty.call(message, "removedMember"))
                    $root.quorate.member.RemovedMember.encode(message.removedMember, writer.uint32(/* id 21, wireType 2 =*/170).fork(), _depth + 1).ldelim();
                if (message.removal != null && $Object.hasOwnProperty.call(message, "removal"))
                    $root.quorate.member.Removal.encode(message.removal, writer.uint32(/* id 22, wireType 2 =*/178).fork(), _depth + 1).ldelim();
                if (message.storage != null && $Object.hasOwnProperty.call(message, "storage"))
                    writer.uint32(/* id 23, wireType 1 =*/185).fixed64(message.storage);
                if (message.colo != null && $Object.hasOwnProperty.call(message, "colo") && message.colo !== "")
                    writer.uint32(/* id 40, wireType 2 =*/322).string(message.colo);
                if (message.hash != null && $Object.hasOwnProperty.call(message, "hash"))
                    $root.quorate.member.HashResponse.encode(message.hash, writer.uint32(/* id 41, wireType 2 =*/330).fork(), _depth + 1).ldelim();
                if (message.maxFormat != null && $Object.hasOwnProperty.call(message, "maxFormat") && message.maxFormat !== 0)
                    writer.uint32(/* id 90, wireType 0 =*/720).uint32(message.maxFormat);
                if (message.logEnd != null && $Object.hasOwnProperty.call(message, "logEnd"))
                    $root.quorate.member.LogEnd.encode(message.logEnd, writer.uint32(/* id 250, wireType 2 =*/2002).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a PeerResponse message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.PeerResponse
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.PeerResponse & quorate.member.PeerResponse.$Shape} PeerResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            PeerResponse.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.PeerResponse();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.version = value;
                            else
                                delete message.version;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.boot = value;
                            else
                                delete message.boot;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.from = value;
                            else
                                delete message.from;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if (!(message.messages && message.messages.length))
                                message.messages = [];
                            message.messages.push($root.quorate.member.RaftMessage.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.rejection = value;
                            else
                                delete message.rejection;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.uninitialized = value;
                            else
                                delete message.uninitialized;
                            continue;
                        }
                    case 7: {
                            if (wireType !== 2)
                                break;
                            message.snapshot = $root.quorate.member.SnapshotProgress.decode(reader, reader.size(), $undefined, _depth + 1, message.snapshot);
                            continue;
                        }
                    case 8: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.wantsSnapshot = value;
                            else
                                delete message.wantsSnapshot;
                            continue;
                        }
                    case 13: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.noState = value;
                            else
                                delete message.noState;
                            continue;
                        }
                    case 9: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.asleep = value;
                            else
                                delete message.asleep;
                            continue;
                        }
                    case 10: {
                            if (wireType !== 2)
                                break;
                            message.lease = $root.quorate.member.LeaseMessage.decode(reader, reader.size(), $undefined, _depth + 1, message.lease);
                            continue;
                        }
                    case 20: {
                            if (wireType !== 1)
                                break;
                            if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                                message.incarnation = value;
                            else
                                delete message.incarnation;
                            continue;
                        }
                    case 21: {
                            if (wireType !== 2)
                                break;
                            message.removedMember = $root.quorate.member.RemovedMember.decode(reader, reader.size(), $undefined, _depth + 1, message.removedMember);
                            continue;
                        }
                    case 22: {
                            if (wireType !== 2)
                                break;
                            message.removal = $root.quorate.member.Removal.decode(reader, reader.size(), $undefined, _depth + 1, message.removal);
                            continue;
                        }
                    case 23: {
                            if (wireType !== 1)
                                break;
                            message.storage = reader.fixed64();
                            message._storage = "storage";
                            continue;
                        }
                    case 40: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.colo = value;
                            else
                                delete message.colo;
                            continue;
                        }
                    case 41: {
                            if (wireType !== 2)
                                break;
                            message.hash = $root.quorate.member.HashResponse.decode(reader, reader.size(), $undefined, _depth + 1, message.hash);
                            continue;
                        }
                    case 250: {
                            if (wireType !== 2)
                                break;
                            message.logEnd = $root.quorate.member.LogEnd.decode(reader, reader.size(), $undefined, _depth + 1, message.logEnd);
                            continue;
                        }
                    case 90: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.maxFormat = value;
                            else
                                delete message.maxFormat;
                            continue;
                        }
                    case 14: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.warmMs = value;
                            else
                                delete message.warmMs;
                            continue;
                        }
                    case 15: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.hasReaders = value;
                            else
                                delete message.hasReaders;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return PeerResponse;
        })();

        member.HashRequest = (function() {

            /**
             * Properties of a HashRequest.
             * @typedef {Object} quorate.member.HashRequest.$Properties
             * @property {number|Long|null} [revision] HashRequest revision
             * @property {number|Long|null} [compactRevision] HashRequest compactRevision
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a HashRequest.
             * @memberof quorate.member
             * @interface IHashRequest
             * @augments quorate.member.HashRequest.$Properties
             * @deprecated Use quorate.member.HashRequest.$Properties instead.
             */

            /**
             * Shape of a HashRequest.
             * @typedef {quorate.member.HashRequest.$Properties} quorate.member.HashRequest.$Shape
             */

            /**
             * Constructs a new HashRequest.
             * @memberof quorate.member
             * @classdesc Represents a HashRequest.
             * @constructor
             * @param {quorate.member.HashRequest.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const HashRequest = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * HashRequest revision.
             * @member {number|Long} revision
             * @memberof quorate.member.HashRequest
             * @instance
             */
            HashRequest.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * HashRequest compactRevision.
             * @member {number|Long} compactRevision
             * @memberof quorate.member.HashRequest
             * @instance
             */
            HashRequest.prototype.compactRevision = $util.Long ? $util.Long.fromBits(0,0,false) : 0;

            /**
             * Encodes the specified HashRequest message. Does not implicitly {@link quorate.member.HashRequest.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.HashRequest
             * @static
             * @param {quorate.member.HashRequest.$Properties} message HashRequest message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            HashRequest.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.revision);
                if (message.compactRevision != null && $Object.hasOwnProperty.call(message, "compactRevision") && (typeof message.compactRevision === "object" ? message.compactRevision.low || message.compactRevision.high : message.compactRevision !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).sint64(message.compactRevision);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a HashRequest message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.HashRequest
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.HashRequest & quorate.member.HashRequest.$Shape} HashRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            HashRequest.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.HashRequest();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.revision = value;
                            else
                                delete message.revision;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.sint64()) === "object" ? value.low || value.high : value !== 0)
                                message.compactRevision = value;
                            else
                                delete message.compactRevision;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return HashRequest;
        })();

        member.HashResponse = (function() {

            /**
             * Properties of a HashResponse.
             * @typedef {Object} quorate.member.HashResponse.$Properties
             * @property {number|null} [state] HashResponse state
             * @property {number|null} [hash] HashResponse hash
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a HashResponse.
             * @memberof quorate.member
             * @interface IHashResponse
             * @augments quorate.member.HashResponse.$Properties
             * @deprecated Use quorate.member.HashResponse.$Properties instead.
             */

            /**
             * Shape of a HashResponse.
             * @typedef {quorate.member.HashResponse.$Properties} quorate.member.HashResponse.$Shape
             */

            /**
             * Constructs a new HashResponse.
             * @memberof quorate.member
             * @classdesc Represents a HashResponse.
             * @constructor
             * @param {quorate.member.HashResponse.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const HashResponse = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * HashResponse state.
             * @member {number} state
             * @memberof quorate.member.HashResponse
             * @instance
             */
            HashResponse.prototype.state = 0;

            /**
             * HashResponse hash.
             * @member {number} hash
             * @memberof quorate.member.HashResponse
             * @instance
             */
            HashResponse.prototype.hash = 0;

            /**
             * Encodes the specified HashResponse message. Does not implicitly {@link quorate.member.HashResponse.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.HashResponse
             * @static
             * @param {quorate.member.HashResponse.$Properties} message HashResponse message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            HashResponse.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.state != null && $Object.hasOwnProperty.call(message, "state") && message.state !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.state);
                if (message.hash != null && $Object.hasOwnProperty.call(message, "hash") && message.hash !== 0)
                    writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.hash);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a HashResponse message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.HashResponse
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.HashResponse & quorate.member.HashResponse.$Shape} HashResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            HashResponse.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.HashResponse();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.state = value;
                            else
                                delete message.state;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.hash = value;
                            else
                                delete message.hash;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return HashResponse;
        })();

        member.CorruptionState = (function() {

            /**
             * Properties of a CorruptionState.
             * @typedef {Object} quorate.member.CorruptionState.$Properties
             * @property {number|null} [version] CorruptionState version
             * @property {number|Long|null} [checked] CorruptionState checked
             * @property {number|Long|null} [due] CorruptionState due
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a CorruptionState.
             * @memberof quorate.member
             * @interface ICorruptionState
             * @augments quorate.member.CorruptionState.$Properties
             * @deprecated Use quorate.member.CorruptionState.$Properties instead.
             */

            /**
             * Shape of a CorruptionState.
             * @typedef {quorate.member.CorruptionState.$Properties} quorate.member.CorruptionState.$Shape
             */

            /**
             * Constructs a new CorruptionState.
             * @memberof quorate.member
             * @classdesc Represents a CorruptionState.
             * @constructor
             * @param {quorate.member.CorruptionState.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const CorruptionState = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * CorruptionState version.
             * @member {number} version
             * @memberof quorate.member.CorruptionState
             * @instance
             */
            CorruptionState.prototype.version = 0;

            /**
             * CorruptionState checked.
             * @member {number|Long} checked
             * @memberof quorate.member.CorruptionState
             * @instance
             */
            CorruptionState.prototype.checked = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * CorruptionState due.
             * @member {number|Long} due
             * @memberof quorate.member.CorruptionState
             * @instance
             */
            CorruptionState.prototype.due = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified CorruptionState message. Does not implicitly {@link quorate.member.CorruptionState.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.CorruptionState
             * @static
             * @param {quorate.member.CorruptionState.$Properties} message CorruptionState message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            CorruptionState.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.version != null && $Object.hasOwnProperty.call(message, "version") && message.version !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.version);
                if (message.checked != null && $Object.hasOwnProperty.call(message, "checked") && (typeof message.checked === "object" ? message.checked.low || message.checked.high : message.checked !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.checked);
                if (message.due != null && $Object.hasOwnProperty.call(message, "due") && (typeof message.due === "object" ? message.due.low || message.due.high : message.due !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.due);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a CorruptionState message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.CorruptionState
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.CorruptionState & quorate.member.CorruptionState.$Shape} CorruptionState
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            CorruptionState.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.CorruptionState();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.version = value;
                            else
                                delete message.version;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.checked = value;
                            else
                                delete message.checked;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.due = value;
                            else
                                delete message.due;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return CorruptionState;
        })();

        member.AbsenceState = (function() {

            /**
             * Properties of an AbsenceState.
             * @typedef {Object} quorate.member.AbsenceState.$Properties
             * @property {number|null} [version] AbsenceState version
             * @property {number|Long|null} [due] AbsenceState due
             * @property {number|Long|null} [wait] AbsenceState wait
             * @property {Array.<number|Long>|null} [members] AbsenceState members
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an AbsenceState.
             * @memberof quorate.member
             * @interface IAbsenceState
             * @augments quorate.member.AbsenceState.$Properties
             * @deprecated Use quorate.member.AbsenceState.$Properties instead.
             */

            /**
             * Shape of an AbsenceState.
             * @typedef {quorate.member.AbsenceState.$Properties} quorate.member.AbsenceState.$Shape
             */

            /**
             * Constructs a new AbsenceState.
             * @memberof quorate.member
             * @classdesc Represents an AbsenceState.
             * @constructor
             * @param {quorate.member.AbsenceState.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const AbsenceState = function (properties) {
                this.members = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * AbsenceState version.
             * @member {number} version
             * @memberof quorate.member.AbsenceState
             * @instance
             */
            AbsenceState.prototype.version = 0;

            /**
             * AbsenceState due.
             * @member {number|Long} due
             * @memberof quorate.member.AbsenceState
             * @instance
             */
            AbsenceState.prototype.due = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * AbsenceState wait.
             * @member {number|Long} wait
             * @memberof quorate.member.AbsenceState
             * @instance
             */
            AbsenceState.prototype.wait = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * AbsenceState members.
             * @member {Array.<number|Long>} members
             * @memberof quorate.member.AbsenceState
             * @instance
             */
            AbsenceState.prototype.members = $util.emptyArray;

            /**
             * Encodes the specified AbsenceState message. Does not implicitly {@link quorate.member.AbsenceState.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.AbsenceState
             * @static
             * @param {quorate.member.AbsenceState.$Properties} message AbsenceState message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            AbsenceState.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.version != null && $Object.hasOwnProperty.call(message, "version") && message.version !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.version);
                if (message.due != null && $Object.hasOwnProperty.call(message, "due") && (typeof message.due === "object" ? message.due.low || message.due.high : message.due !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.due);
                if (message.wait != null && $Object.hasOwnProperty.call(message, "wait") && (typeof message.wait === "object" ? message.wait.low || message.wait.high : message.wait !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.wait);
                if (message.members != null && message.members.length)
                    writer.uint32(/* id 260, wireType 2 =*/2082).fixed64s(message.members);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an AbsenceState message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.AbsenceState
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.AbsenceState & quorate.member.AbsenceState.$Shape} AbsenceState
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            AbsenceState.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.AbsenceState();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.version = value;
                            else
                                delete message.version;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.due = value;
                            else
                                delete message.due;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.wait = value;
                            else
                                delete message.wait;
                            continue;
                        }
                    case 260: {
                            if (wireType === 2) {
                                if (!(message.members && message.members.length))
                                    message.members = [];
                                reader.fixed64s(message.members);
                                continue;
                            }
                            if (wireType !== 1)
                                break;
                            if (!(message.members && message.members.length))
                                message.members = [];
                            message.members.push(reader.fixed64());
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return AbsenceState;
        })();

        member.Events = (function() {

            /**
             * Properties of an Events.
             * @typedef {Object} quorate.member.Events.$Properties
             * @property {number|null} [version] Events version
             * @property {Array.<quorate.member.LeaderEvent.$Properties>|null} [leaders] Events leaders
             * @property {Array.<quorate.member.ChangeEvent.$Properties>|null} [changes] Events changes
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an Events.
             * @memberof quorate.member
             * @interface IEvents
             * @augments quorate.member.Events.$Properties
             * @deprecated Use quorate.member.Events.$Properties instead.
             */

            /**
             * Shape of an Events.
             * @typedef {quorate.member.Events.$Properties} quorate.member.Events.$Shape
             */

            /**
             * Constructs a new Events.
             * @memberof quorate.member
             * @classdesc Represents an Events.
             * @constructor
             * @param {quorate.member.Events.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Events = function (properties) {
                this.leaders = [];
                this.changes = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Events version.
             * @member {number} version
             * @memberof quorate.member.Events
             * @instance
             */
            Events.prototype.version = 0;

            /**
             * Events leaders.
             * @member {Array.<quorate.member.LeaderEvent.$Properties>} leaders
             * @memberof quorate.member.Events
             * @instance
             */
            Events.prototype.leaders = $util.emptyArray;

            /**
             * Events changes.
             * @member {Array.<quorate.member.ChangeEvent.$Properties>} changes
             * @memberof quorate.member.Events
             * @instance
             */
            Events.prototype.changes = $util.emptyArray;

            /**
             * Encodes the specified Events message. Does not implicitly {@link quorate.member.Events.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.Events
             * @static
             * @param {quorate.member.Events.$Properties} message Events message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Events.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.version != null && $Object.hasOwnProperty.call(message, "version") && message.version !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.version);
                if (message.leaders != null && message.leaders.length)
                    for (let i = 0; i < message.leaders.length; ++i)
                        $root.quorate.member.LeaderEvent.encode(message.leaders[i], writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.changes != null && message.changes.length)
                    for (let i = 0; i < message.changes.length; ++i)
                        $root.quorate.member.ChangeEvent.encode(message.changes[i], writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an Events message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.Events
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.Events & quorate.member.Events.$Shape} Events
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Events.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.Events();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.version = value;
                            else
                                delete message.version;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if (!(message.leaders && message.leaders.length))
                                message.leaders = [];
                            message.leaders.push($root.quorate.member.LeaderEvent.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if (!(message.changes && message.changes.length))
                                message.changes = [];
                            message.changes.push($root.quorate.member.ChangeEvent.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Events;
        })();

        member.LeaderEvent = (function() {

            /**
             * Properties of a LeaderEvent.
             * @typedef {Object} quorate.member.LeaderEvent.$Properties
             * @property {number|Long|null} [time] LeaderEvent time
             * @property {number|Long|null} [term] LeaderEvent term
             * @property {quorate.member.LeaderEvent.Cause|null} [cause] LeaderEvent cause
             * @property {string|null} [member] LeaderEvent member
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a LeaderEvent.
             * @memberof quorate.member
             * @interface ILeaderEvent
             * @augments quorate.member.LeaderEvent.$Properties
             * @deprecated Use quorate.member.LeaderEvent.$Properties instead.
             */

            /**
             * Shape of a LeaderEvent.
             * @typedef {quorate.member.LeaderEvent.$Properties} quorate.member.LeaderEvent.$Shape
             */

            /**
             * Constructs a new LeaderEvent.
             * @memberof quorate.member
             * @classdesc Represents a LeaderEvent.
             * @constructor
             * @param {quorate.member.LeaderEvent.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const LeaderEvent = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * LeaderEvent time.
             * @member {number|Long} time
             * @memberof quorate.member.LeaderEvent
             * @instance
             */
            LeaderEvent.prototype.time = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * LeaderEvent term.
             * @member {number|Long} term
             * @memberof quorate.member.LeaderEvent
             * @instance
             */
            LeaderEvent.prototype.term = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * LeaderEvent cause.
             * @member {quorate.member.LeaderEvent.Cause} cause
             * @memberof quorate.member.LeaderEvent
             * @instance
             */
            LeaderEvent.prototype.cause = 0;

            /**
             * LeaderEvent member.
             * @member {string} member
             * @memberof quorate.member.LeaderEvent
             * @instance
             */
            LeaderEvent.prototype.member = "";

            /**
             * Encodes the specified LeaderEvent message. Does not implicitly {@link quorate.member.LeaderEvent.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.LeaderEvent
             * @static
             * @param {quorate.member.LeaderEvent.$Properties} message LeaderEvent message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            LeaderEvent.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.time != null && $Object.hasOwnProperty.call(message, "time") && (typeof message.time === "object" ? message.time.low || message.time.high : message.time !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.time);
                if (message.term != null && $Object.hasOwnProperty.call(message, "term") && (typeof message.term === "object" ? message.term.low || message.term.high : message.term !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.term);
                if (message.cause != null && $Object.hasOwnProperty.call(message, "cause") && message.cause !== 0)
                    writer.uint32(/* id 3, wireType 0 =*/24).int32(message.cause);
                if (message.member != null && $Object.hasOwnProperty.call(message, "member") && message.member !== "")
                    writer.uint32(/* id 4, wireType 2 =*/34).string(message.member);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a LeaderEvent message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.LeaderEvent
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.LeaderEvent & quorate.member.LeaderEvent.$Shape} LeaderEvent
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            LeaderEvent.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.LeaderEvent();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.time = value;
                            else
                                delete message.time;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.term = value;
                            else
                                delete message.term;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.int32())
                                message.cause = value;
                            else
                                delete message.cause;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.member = value;
                            else
                                delete message.member;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            /**
             * Cause enum.
             * @name quorate.member.LeaderEvent.Cause
             * @enum {number}
             * @property {number} UNKNOWN=0 UNKNOWN value
             * @property {number} TIMEOUT=1 TIMEOUT value
             * @property {number} HANDOVER=2 HANDOVER value
             * @property {number} PLACEMENT=3 PLACEMENT value
             * @property {number} NO_MAJORITY=4 NO_MAJORITY value
             */
            LeaderEvent.Cause = (function() {
                const valuesById = $Object.create(null), values = $Object.create(valuesById);
                values[valuesById[0] = "UNKNOWN"] = 0;
                values[valuesById[1] = "TIMEOUT"] = 1;
                values[valuesById[2] = "HANDOVER"] = 2;
                values[valuesById[3] = "PLACEMENT"] = 3;
                values[valuesById[4] = "NO_MAJORITY"] = 4;
                return values;
            })();

            return LeaderEvent;
        })();

        member.ChangeEvent = (function() {

            /**
             * Properties of a ChangeEvent.
             * @typedef {Object} quorate.member.ChangeEvent.$Properties
             * @property {number|Long|null} [time] ChangeEvent time
             * @property {quorate.member.Method|null} [method] ChangeEvent method
             * @property {string|null} [user] ChangeEvent user
             * @property {string|null} [change] ChangeEvent change
             * @property {boolean|null} [unknown] ChangeEvent unknown
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a ChangeEvent.
             * @memberof quorate.member
             * @interface IChangeEvent
             * @augments quorate.member.ChangeEvent.$Properties
             * @deprecated Use quorate.member.ChangeEvent.$Properties instead.
             */

            /**
             * Shape of a ChangeEvent.
             * @typedef {quorate.member.ChangeEvent.$Properties} quorate.member.ChangeEvent.$Shape
             */

            /**
             * Constructs a new ChangeEvent.
             * @memberof quorate.member
             * @classdesc Represents a ChangeEvent.
             * @constructor
             * @param {quorate.member.ChangeEvent.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const ChangeEvent = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * ChangeEvent time.
             * @member {number|Long} time
             * @memberof quorate.member.ChangeEvent
             * @instance
             */
            ChangeEvent.prototype.time = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * ChangeEvent method.
             * @member {quorate.member.Method} method
             * @memberof quorate.member.ChangeEvent
             * @instance
             */
            ChangeEvent.prototype.method = 0;

            /**
             * ChangeEvent user.
             * @member {string} user
             * @memberof quorate.member.ChangeEvent
             * @instance
             */
            ChangeEvent.prototype.user = "";

            /**
             * ChangeEvent change.
             * @member {string} change
             * @memberof quorate.member.ChangeEvent
             * @instance
             */
            ChangeEvent.prototype.change = "";

            /**
             * ChangeEvent unknown.
             * @member {boolean} unknown
             * @memberof quorate.member.ChangeEvent
             * @instance
             */
            ChangeEvent.prototype.unknown = false;

            /**
             * Encodes the specified ChangeEvent message. Does not implicitly {@link quorate.member.ChangeEvent.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.ChangeEvent
             * @static
             * @param {quorate.member.ChangeEvent.$Properties} message ChangeEvent message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            ChangeEvent.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.time != null && $Object.hasOwnProperty.call(message, "time") && (typeof message.time === "object" ? message.time.low || message.time.high : message.time !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.time);
                if (message.method != null && $Object.hasOwnProperty.call(message, "method") && message.method !== 0)
                    writer.uint32(/* id 2, wireType 0 =*/16).int32(message.method);
                if (message.user != null && $Object.hasOwnProperty.call(message, "user") && message.user !== "")
                    writer.uint32(/* id 3, wireType 2 =*/26).string(message.user);
                if (message.change != null && $Object.hasOwnProperty.call(message, "change") && message.change !== "")
                    writer.uint32(/* id 4, wireType 2 =*/34).string(message.change);
                if (message.unknown != null && $Object.hasOwnProperty.call(message, "unknown") && message.unknown !== false)
                    writer.uint32(/* id 5, wireType 0 =*/40).bool(message.unknown);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a ChangeEvent message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.ChangeEvent
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.ChangeEvent & quorate.member.ChangeEvent.$Shape} ChangeEvent
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            ChangeEvent.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.ChangeEvent();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.time = value;
                            else
                                delete message.time;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.int32())
                                message.method = value;
                            else
                                delete message.method;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.user = value;
                            else
                                delete message.user;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.change = value;
                            else
                                delete message.change;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.unknown = value;
                            else
                                delete message.unknown;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return ChangeEvent;
        })();

        member.LogEntry = (function() {

            /**
             * Properties of a LogEntry.
             * @typedef {Object} quorate.member.LogEntry.$Properties
             * @property {number|null} [version] LogEntry version
             * @property {Uint8Array|null} [requestId] LogEntry requestId
             * @property {boolean|null} [retry] LogEntry retry
             * @property {number|Long|null} [since] LogEntry since
             * @property {Uint8Array|null} [put] LogEntry put
             * @property {Uint8Array|null} [deleteRange] LogEntry deleteRange
             * @property {Uint8Array|null} [txn] LogEntry txn
             * @property {Uint8Array|null} [compaction] LogEntry compaction
             * @property {Uint8Array|null} [leaseGrant] LogEntry leaseGrant
             * @property {Uint8Array|null} [leaseRevoke] LogEntry leaseRevoke
             * @property {quorate.member.AuthEntry.$Properties|null} [auth] LogEntry auth
             * @property {Uint8Array|null} [alarm] LogEntry alarm
             * @property {Uint8Array|null} [downgrade] LogEntry downgrade
             * @property {number|null} [raiseFormat] LogEntry raiseFormat
             * @property {Uint8Array|null} [clusters] LogEntry clusters
             * @property {quorate.member.SettlementEntry.$Properties|null} [settlement] LogEntry settlement
             * @property {Uint8Array|null} [rollback] LogEntry rollback
             * @property {number|Long|null} [time] LogEntry time
             * @property {number|Long|null} [granted] LogEntry granted
             * @property {number|Long|null} [firstLease] LogEntry firstLease
             * @property {string|null} [user] LogEntry user
             * @property {number|Long|null} [authRevision] LogEntry authRevision
             * @property {"put"|"deleteRange"|"txn"|"compaction"|"leaseGrant"|"leaseRevoke"|"auth"|"alarm"|"downgrade"|"raiseFormat"|"clusters"|"settlement"|"rollback"} [request] LogEntry request
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a LogEntry.
             * @memberof quorate.member
             * @interface ILogEntry
             * @augments quorate.member.LogEntry.$Properties
             * @deprecated Use quorate.member.LogEntry.$Properties instead.
             */

            /**
             * Narrowed shape of a LogEntry.
             * @typedef {{
             *   version?: number|null;
             *   requestId?: Uint8Array|null;
             *   retry?: boolean|null;
             *   since?: number|Long|null;
             *   put?: Uint8Array|null;
             *   deleteRange?: Uint8Array|null;
             *   txn?: Uint8Array|null;
             *   compaction?: Uint8Array|null;
             *   leaseGrant?: Uint8Array|null;
             *   leaseRevoke?: Uint8Array|null;
             *   auth?: quorate.member.AuthEntry.$Shape|null;
             *   alarm?: Uint8Array|null;
             *   downgrade?: Uint8Array|null;
             *   raiseFormat?: number|null;
             *   clusters?: Uint8Array|null;
             *   settlement?: quorate.member.SettlementEntry.$Shape|null;
             *   rollback?: Uint8Array|null;
             *   time?: number|Long|null;
             *   granted?: number|Long|null;
             *   firstLease?: number|Long|null;
             *   user?: string|null;
             *   authRevision?: number|Long|null;
             *   $unknowns?: Array.<Uint8Array>;
             * } & (
             *   ({ request?: undefined; put?: null; deleteRange?: null; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm?: null; downgrade?: null; raiseFormat?: null; clusters?: null; settlement?: null; rollback?: null }|{ request?: "put"; put: Uint8Array; deleteRange?: null; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm?: null; downgrade?: null; raiseFormat?: null; clusters?: null; settlement?: null; rollback?: null }|{ request?: "deleteRange"; put?: null; deleteRange: Uint8Array; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm?: null; downgrade?: null; raiseFormat?: null; clusters?: null; settlement?: null; rollback?: null }|{ request?: "txn"; put?: null; deleteRange?: null; txn: Uint8Array; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm?: null; downgrade?: null; raiseFormat?: null; clusters?: null; settlement?: null; rollback?: null }|{ request?: "compaction"; put?: null; deleteRange?: null; txn?: null; compaction: Uint8Array; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm?: null; downgrade?: null; raiseFormat?: null; clusters?: null; settlement?: null; rollback?: null }|{ request?: "leaseGrant"; put?: null; deleteRange?: null; txn?: null; compaction?: null; leaseGrant: Uint8Array; leaseRevoke?: null; auth?: null; alarm?: null; downgrade?: null; raiseFormat?: null; clusters?: null; settlement?: null; rollback?: null }|{ request?: "leaseRevoke"; put?: null; deleteRange?: null; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke: Uint8Array; auth?: null; alarm?: null; downgrade?: null; raiseFormat?: null; clusters?: null; settlement?: null; rollback?: null }|{ request?: "auth"; put?: null; deleteRange?: null; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth: quorate.member.AuthEntry.$Shape; alarm?: null; downgrade?: null; raiseFormat?: null; clusters?: null; settlement?: null; rollback?: null }|{ request?: "alarm"; put?: null; deleteRange?: null; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm: Uint8Array; downgrade?: null; raiseFormat?: null; clusters?: null; settlement?: null; rollback?: null }|{ request?: "downgrade"; put?: null; deleteRange?: null; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm?: null; downgrade: Uint8Array; raiseFormat?: null; clusters?: null; settlement?: null; rollback?: null }|{ request?: "raiseFormat"; put?: null; deleteRange?: null; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm?: null; downgrade?: null; raiseFormat: number; clusters?: null; settlement?: null; rollback?: null }|{ request?: "clusters"; put?: null; deleteRange?: null; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm?: null; downgrade?: null; raiseFormat?: null; clusters: Uint8Array; settlement?: null; rollback?: null }|{ request?: "settlement"; put?: null; deleteRange?: null; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm?: null; downgrade?: null; raiseFormat?: null; clusters?: null; settlement: quorate.member.SettlementEntry.$Shape; rollback?: null }|{ request?: "rollback"; put?: null; deleteRange?: null; txn?: null; compaction?: null; leaseGrant?: null; leaseRevoke?: null; auth?: null; alarm?: null; downgrade?: null; raiseFormat?: null; clusters?: null; settlement?: null; rollback: Uint8Array })
             * )} quorate.member.LogEntry.$Shape
             */

            /**
             * Constructs a new LogEntry.
             * @memberof quorate.member
             * @classdesc Represents a LogEntry.
             * @constructor
             * @param {quorate.member.LogEntry.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const LogEntry = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * LogEntry version.
             * @member {number} version
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.version = 0;

            /**
             * LogEntry requestId.
             * @member {Uint8Array} requestId
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.requestId = $util.newBuffer([]);

            /**
             * LogEntry retry.
             * @member {boolean} retry
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.retry = false;

            /**
             * LogEntry since.
             * @member {number|Long} since
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.since = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * LogEntry put.
             * @member {Uint8Array|null|undefined} put
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.put = null;

            /**
             * LogEntry deleteRange.
             * @member {Uint8Array|null|undefined} deleteRange
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.deleteRange = null;

            /**
             * LogEntry txn.
             * @member {Uint8Array|null|undefined} txn
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.txn = null;

            /**
             * LogEntry compaction.
             * @member {Uint8Array|null|undefined} compaction
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.compaction = null;

            /**
             * LogEntry leaseGrant.
             * @member {Uint8Array|null|undefined} leaseGrant
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.leaseGrant = null;

            /**
             * LogEntry leaseRevoke.
             * @member {Uint8Array|null|undefined} leaseRevoke
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.leaseRevoke = null;

            /**
             * LogEntry auth.
             * @member {quorate.member.AuthEntry.$Properties|null|undefined} auth
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.auth = null;

            /**
             * LogEntry alarm.
             * @member {Uint8Array|null|undefined} alarm
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.alarm = null;

            /**
             * LogEntry downgrade.
             * @member {Uint8Array|null|undefined} downgrade
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.downgrade = null;

            /**
             * LogEntry raiseFormat.
             * @member {number|null|undefined} raiseFormat
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.raiseFormat = null;

            /**
             * LogEntry clusters.
             * @member {Uint8Array|null|undefined} clusters
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.clusters = null;

            /**
             * LogEntry settlement.
             * @member {quorate.member.SettlementEntry.$Properties|null|undefined} settlement
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.settlement = null;

            /**
             * LogEntry rollback.
             * @member {Uint8Array|null|undefined} rollback
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.rollback = null;

            /**
             * LogEntry time.
             * @member {number|Long} time
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.time = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * LogEntry granted.
             * @member {number|Long} granted
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.granted = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * LogEntry firstLease.
             * @member {number|Long} firstLease
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.firstLease = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * LogEntry user.
             * @member {string} user
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.user = "";

            /**
             * LogEntry authRevision.
             * @member {number|Long} authRevision
             * @memberof quorate.member.LogEntry
             * @instance
             */
            LogEntry.prototype.authRevision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            // OneOf field names bound to virtual getters and setters
            let $oneOfFields;

            /**
             * LogEntry request.
             * @member {"put"|"deleteRange"|"txn"|"compaction"|"leaseGrant"|"leaseRevoke"|"auth"|"alarm"|"downgrade"|"raiseFormat"|"clusters"|"settlement"|"rollback"|undefined} request
             * @memberof quorate.member.LogEntry
             * @instance
             */
            $Object.defineProperty(LogEntry.prototype, "request", {
                get: $util.oneOfGetter($oneOfFields = ["put", "deleteRange", "txn", "compaction", "leaseGrant", "leaseRevoke", "auth", "alarm", "downgrade", "raiseFormat", "clusters", "settlement", "rollback"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            /**
             * Encodes the specified LogEntry message. Does not implicitly {@link quorate.member.LogEntry.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.LogEntry
             * @static
             * @param {quorate.member.LogEntry.$Properties} message LogEntry message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            LogEntry.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.version != null && $Object.hasOwnProperty.call(message, "version") && message.version !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.version);
                if (message.requestId != null && $Object.hasOwnProperty.call(message, "requestId") && message.requestId.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.requestId);
                if (message.retry != null && $Object.hasOwnProperty.call(message, "retry") && message.retry !== false)
                    writer.uint32(/* id 3, wireType 0 =*/24).bool(message.retry);
                if (message.put != null && $Object.hasOwnProperty.call(message, "put"))
                    writer.uint32(/* id 4, wireType 2 =*/34).bytes(message.put);
                if (message.deleteRange != null && $Object.hasOwnProperty.call(message, "deleteRange"))
                    writer.uint32(/* id 5, wireType 2 =*/42).bytes(message.deleteRange);
                if (message.txn != null && $Object.hasOwnProperty.call(message, "txn"))
                    writer.uint32(/* id 6, wireType 2 =*/50).bytes(message.txn);
                if (message.compaction != null && $Object.hasOwnProperty.call(message, "compaction"))
                    writer.uint32(/* id 7, wireType 2 =*/58).bytes(message.compaction);
                if (message.leaseGrant != null && $Object.hasOwnProperty.call(message, "leaseGrant"))
                    writer.uint32(/* id 8, wireType 2 =*/66).bytes(message.leaseGrant);
                if (message.leaseRevoke != null && $Object.hasOwnProperty.call(message, "leaseRevoke"))
                    writer.uint32(/* id 9, wireType 2 =*/74).bytes(message.leaseRevoke);
                if (message.time != null && $Object.hasOwnProperty.call(message, "time") && (typeof message.time === "object" ? message.time.low || message.time.high : message.time !== 0))
                    writer.uint32(/* id 10, wireType 0 =*/80).uint64(message.time);
                if (message.granted != null && $Object.hasOwnProperty.call(message, "granted") && (typeof message.granted === "object" ? message.granted.low || message.granted.high : message.granted !== 0))
                    writer.uint32(/* id 11, wireType 0 =*/88).uint64(message.granted);
                if (message.since != null && $Object.hasOwnProperty.call(message, "since") && (typeof message.since === "object" ? message.since.low || message.since.high : message.since !== 0))
                    writer.uint32(/* id 12, wireType 0 =*/96).uint64(message.since);
                if (message.auth != null && $Object.hasOwnProperty.call(message, "auth"))
                    $root.quorate.member.AuthEntry.encode(message.auth, writer.uint32(/* id 20, wireType 2 =*/162).fork(), _depth + 1).ldelim();
                if (message.user != null && $Object.hasOwnProperty.call(message, "user") && message.user !== "")
                    writer.uint32(/* id 21, wireType 2 =*/170).string(message.user);
                if (message.authRevision != null && $Object.hasOwnProperty.call(message, "authRevision") && (typeof message.authRevision === "object" ? message.authRevision.low || message.authRevision.high : message.authRevision !== 0))
                    writer.uint32(/* id 22, wireType 0 =*/176).uint64(message.authRevision);
                if (message.alarm != null && $Object.hasOwnProperty.call(message, "alarm"))
                    writer.uint32(/* id 30, wireType 2 =*/242).bytes(message.alarm);
                if (message.downgrade != null && $Object.hasOwnProperty.call(message, "downgrade"))
                    writer.uint32(/* id 31, wireType 2 =*/250).bytes(message.downgrade);
                if (message.clusters != null && $Object.hasOwnProperty.call(message, "clusters"))
                    writer.uint32(/* id 50, wireType 2 =*/402).bytes(message.clusters);
                if (message.raiseFormat != null && $Object.hasOwnProperty.call(message, "raiseFormat"))
                    writer.uint32(/* id 90, wireType 0 =*/720).uint32(message.raiseFormat);
                if (message.settlement != null && $Object.hasOwnProperty.call(message, "settlement"))
                    $root.quorate.member.SettlementEntry.encode(message.settlement, writer.uint32(/* id 250, wireType 2 =*/2002).fork(), _depth + 1).ldelim();
                if (message.rollback != null && $Object.hasOwnProperty.call(message, "rollback"))
                    writer.uint32(/* id 270, wireType 2 =*/2162).bytes(message.rollback);
                if (message.firstLease != null && $Object.hasOwnProperty.call(message, "firstLease") && (typeof message.firstLease === "object" ? message.firstLease.low || message.firstLease.high : message.firstLease !== 0))
                    writer.uint32(/* id 300, wireType 0 =*/2400).uint64(message.firstLease);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a LogEntry message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.LogEntry
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.LogEntry & quorate.member.LogEntry.$Shape} LogEntry
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            LogEntry.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.LogEntry();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.version = value;
                            else
                                delete message.version;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.requestId = value;
                            else
                                delete message.requestId;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.retry = value;
                            else
                                delete message.retry;
                            continue;
                        }
                    case 12: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.since = value;
                            else
                                delete message.since;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            message.put = reader.bytes();
                            message.request = "put";
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            message.deleteRange = reader.bytes();
                            message.request = "deleteRange";
                            continue;
                        }
                    case 6: {
                            if (wireType !== 2)
                                break;
                            message.txn = reader.bytes();
                            message.request = "txn";
                            continue;
                        }
                    case 7: {
                            if (wireType !== 2)
                                break;
                            message.compaction = reader.bytes();
                            message.request = "compaction";
                            continue;
                        }
                    case 8: {
                            if (wireType !== 2)
                                break;
                            message.leaseGrant = reader.bytes();
                            message.request = "leaseGrant";
                            continue;
                        }
                    case 9: {
                            if (wireType !== 2)
                                break;
                            message.leaseRevoke = reader.bytes();
                            message.request = "leaseRevoke";
                            continue;
                        }
                    case 20: {
                            if (wireType !== 2)
                                break;
                            message.auth = $root.quorate.member.AuthEntry.decode(reader, reader.size(), $undefined, _depth + 1, message.auth);
                            message.request = "auth";
                            continue;
                        }
                    case 30: {
                            if (wireType !== 2)
                                break;
                            message.alarm = reader.bytes();
                            message.request = "alarm";
                            continue;
                        }
                    case 31: {
                            if (wireType !== 2)
                                break;
                            message.downgrade = reader.bytes();
                            message.request = "downgrade";
                            continue;
                        }
                    case 90: {
                            if (wireType !== 0)
                                break;
                            message.raiseFormat = reader.uint32();
                            message.request = "raiseFormat";
                            continue;
                        }
                    case 50: {
                            if (wireType !== 2)
                                break;
                            message.clusters = reader.bytes();
                            message.request = "clusters";
                            continue;
                        }
                    case 250: {
                            if (wireType !== 2)
                                break;
                            message.settlement = $root.quorate.member.SettlementEntry.decode(reader, reader.size(), $undefined, _depth + 1, message.settlement);
                            message.request = "settlement";
                            continue;
                        }
                    case 270: {
                            if (wireType !== 2)
                                break;
                            message.rollback = reader.bytes();
                            message.request = "rollback";
                            continue;
                        }
                    case 10: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.time = value;
                            else
                                delete message.time;
                            continue;
                        }
                    case 11: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.granted = value;
                            else
                                delete message.granted;
                            continue;
                        }
                    case 300: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.firstLease = value;
                            else
                                delete message.firstLease;
                            continue;
                        }
                    case 21: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.user = value;
                            else
                                delete message.user;
                            continue;
                        }
                    case 22: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.authRevision = value;
                            else
                                delete message.authRevision;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return LogEntry;
        })();

        member.AuthEntry = (function() {

            /**
             * Properties of an AuthEntry.
             * @typedef {Object} quorate.member.AuthEntry.$Properties
             * @property {quorate.member.Method|null} [method] AuthEntry method
             * @property {Uint8Array|null} [body] AuthEntry body
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an AuthEntry.
             * @memberof quorate.member
             * @interface IAuthEntry
             * @augments quorate.member.AuthEntry.$Properties
             * @deprecated Use quorate.member.AuthEntry.$Properties instead.
             */

            /**
             * Shape of an AuthEntry.
             * @typedef {quorate.member.AuthEntry.$Properties} quorate.member.AuthEntry.$Shape
             */

            /**
             * Constructs a new AuthEntry.
             * @memberof quorate.member
             * @classdesc Represents an AuthEntry.
             * @constructor
             * @param {quorate.member.AuthEntry.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const AuthEntry = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * AuthEntry method.
             * @member {quorate.member.Method} method
             * @memberof quorate.member.AuthEntry
             * @instance
             */
            AuthEntry.prototype.method = 0;

            /**
             * AuthEntry body.
             * @member {Uint8Array} body
             * @memberof quorate.member.AuthEntry
             * @instance
             */
            AuthEntry.prototype.body = $util.newBuffer([]);

            /**
             * Encodes the specified AuthEntry message. Does not implicitly {@link quorate.member.AuthEntry.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.AuthEntry
             * @static
             * @param {quorate.member.AuthEntry.$Properties} message AuthEntry message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            AuthEntry.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.method != null && $Object.hasOwnProperty.call(message, "method") && message.method !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).int32(message.method);
                if (message.body != null && $Object.hasOwnProperty.call(message, "body") && message.body.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.body);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an AuthEntry message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.AuthEntry
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.AuthEntry & quorate.member.AuthEntry.$Shape} AuthEntry
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            AuthEntry.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.AuthEntry();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.int32())
                                message.method = value;
                            else
                                delete message.method;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.body = value;
                            else
                                delete message.body;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return AuthEntry;
        })();

        member.SettlementEntry = (function() {

            /**
             * Properties of a SettlementEntry.
             * @typedef {Object} quorate.member.SettlementEntry.$Properties
             * @property {quorate.member.Method|null} [method] SettlementEntry method
             * @property {Uint8Array|null} [body] SettlementEntry body
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a SettlementEntry.
             * @memberof quorate.member
             * @interface ISettlementEntry
             * @augments quorate.member.SettlementEntry.$Properties
             * @deprecated Use quorate.member.SettlementEntry.$Properties instead.
             */

            /**
             * Shape of a SettlementEntry.
             * @typedef {quorate.member.SettlementEntry.$Properties} quorate.member.SettlementEntry.$Shape
             */

            /**
             * Constructs a new SettlementEntry.
             * @memberof quorate.member
             * @classdesc Represents a SettlementEntry.
             * @constructor
             * @param {quorate.member.SettlementEntry.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const SettlementEntry = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * SettlementEntry method.
             * @member {quorate.member.Method} method
             * @memberof quorate.member.SettlementEntry
             * @instance
             */
            SettlementEntry.prototype.method = 0;

            /**
             * SettlementEntry body.
             * @member {Uint8Array} body
             * @memberof quorate.member.SettlementEntry
             * @instance
             */
            SettlementEntry.prototype.body = $util.newBuffer([]);

            /**
             * Encodes the specified SettlementEntry message. Does not implicitly {@link quorate.member.SettlementEntry.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.SettlementEntry
             * @static
             * @param {quorate.member.SettlementEntry.$Properties} message SettlementEntry message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            SettlementEntry.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.method != null && $Object.hasOwnProperty.call(message, "method") && message.method !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).int32(message.method);
                if (message.body != null && $Object.hasOwnProperty.call(message, "body") && message.body.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.body);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a SettlementEntry message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.SettlementEntry
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.SettlementEntry & quorate.member.SettlementEntry.$Shape} SettlementEntry
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            SettlementEntry.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.SettlementEntry();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.int32())
                                message.method = value;
                            else
                                delete message.method;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.body = value;
                            else
                                delete message.body;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return SettlementEntry;
        })();

        member.ConfChangeContext = (function() {

            /**
             * Properties of a ConfChangeContext.
             * @typedef {Object} quorate.member.ConfChangeContext.$Properties
             * @property {Uint8Array|null} [requestId] ConfChangeContext requestId
             * @property {quorate.member.Member.$Properties|null} [member] ConfChangeContext member
             * @property {boolean|null} [promote] ConfChangeContext promote
             * @property {boolean|null} [publish] ConfChangeContext publish
             * @property {number|null} [rejection] ConfChangeContext rejection
             * @property {boolean|null} [describe] ConfChangeContext describe
             * @property {number|null} [maxLearners] ConfChangeContext maxLearners
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a ConfChangeContext.
             * @memberof quorate.member
             * @interface IConfChangeContext
             * @augments quorate.member.ConfChangeContext.$Properties
             * @deprecated Use quorate.member.ConfChangeContext.$Properties instead.
             */

            /**
             * Shape of a ConfChangeContext.
             * @typedef {quorate.member.ConfChangeContext.$Properties} quorate.member.ConfChangeContext.$Shape
             */

            /**
             * Constructs a new ConfChangeContext.
             * @memberof quorate.member
             * @classdesc Represents a ConfChangeContext.
             * @constructor
             * @param {quorate.member.ConfChangeContext.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const ConfChangeContext = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * ConfChangeContext requestId.
             * @member {Uint8Array} requestId
             * @memberof quorate.member.ConfChangeContext
             * @instance
             */
            ConfChangeContext.prototype.requestId = $util.newBuffer([]);

            /**
             * ConfChangeContext member.
             * @member {quorate.member.Member.$Properties|null|undefined} member
             * @memberof quorate.member.ConfChangeContext
             * @instance
             */
            ConfChangeContext.prototype.member = null;

            /**
             * ConfChangeContext promote.
             * @member {boolean} promote
             * @memberof quorate.member.ConfChangeContext
             * @instance
             */
            ConfChangeContext.prototype.promote = false;

            /**
             * ConfChangeContext publish.
             * @member {boolean} publish
             * @memberof quorate.member.ConfChangeContext
             * @instance
             */
            ConfChangeContext.prototype.publish = false;

            /**
             * ConfChangeContext rejection.
             * @member {number} rejection
             * @memberof quorate.member.ConfChangeContext
             * @instance
             */
            ConfChangeContext.prototype.rejection = 0;

            /**
             * ConfChangeContext describe.
             * @member {boolean} describe
             * @memberof quorate.member.ConfChangeContext
             * @instance
             */
            ConfChangeContext.prototype.describe = false;

            /**
             * ConfChangeContext maxLearners.
             * @member {number|null|undefined} maxLearners
             * @memberof quorate.member.ConfChangeContext
             * @instance
             */
            ConfChangeContext.prototype.maxLearners = null;

            // OneOf field names bound to virtual getters and setters
            let $oneOfFields;

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(ConfChangeContext.prototype, "_maxLearners", {
                get: $util.oneOfGetter($oneOfFields = ["maxLearners"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            /**
             * Encodes the specified ConfChangeContext message. Does not implicitly {@link quorate.member.ConfChangeContext.verify|verify} messages.
             * @function encode
             * @memberof quorate.member.ConfChangeContext
             * @static
             * @param {quorate.member.ConfChangeContext.$Properties} message ConfChangeContext message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            ConfChangeContext.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.requestId != null && $Object.hasOwnProperty.call(message, "requestId") && message.requestId.length)
                    writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.requestId);
                if (message.member != null && $Object.hasOwnProperty.call(message, "member"))
                    $root.quorate.member.Member.encode(message.member, writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.promote != null && $Object.hasOwnProperty.call(message, "promote") && message.promote !== false)
                    writer.uint32(/* id 3, wireType 0 =*/24).bool(message.promote);
                if (message.publish != null && $Object.hasOwnProperty.call(message, "publish") && message.publish !== false)
                    writer.uint32(/* id 4, wireType 0 =*/32).bool(message.publish);
                if (message.rejection != null && $Object.hasOwnProperty.call(message, "rejection") && message.rejection !== 0)
                    writer.uint32(/* id 5, wireType 0 =*/40).uint32(message.rejection);
                if (message.describe != null && $Object.hasOwnProperty.call(message, "describe") && message.describe !== false)
                    writer.uint32(/* id 6, wireType 0 =*/48).bool(message.describe);
                if (message.maxLearners != null && $Object.hasOwnProperty.call(message, "maxLearners"))
                    writer.uint32(/* id 260, wireType 0 =*/2080).uint32(message.maxLearners);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a ConfChangeContext message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.member.ConfChangeContext
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.member.ConfChangeContext & quorate.member.ConfChangeContext.$Shape} ConfChangeContext
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            ConfChangeContext.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.quorate.member.ConfChangeContext();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.requestId = value;
                            else
                                delete message.requestId;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            message.member = $root.quorate.member.Member.decode(reader, reader.size(), $undefined, _depth + 1, message.member);
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.promote = value;
                            else
                                delete message.promote;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.publish = value;
                            else
                                delete message.publish;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.rejection = value;
                            else
                                delete message.rejection;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.describe = value;
                            else
                                delete message.describe;
                            continue;
                        }
                    case 260: {
                            if (wireType !== 0)
                                break;
                            message.maxLearners = reader.uint32();
                            message._maxLearners = "maxLearners";
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return ConfChangeContext;
        })();

        return member;
    })();

    return quorate;
})();

export {
  $root as default
};
