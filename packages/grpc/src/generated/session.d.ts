// Generated from src/proto/session.proto by `npm run generate`. Do not edit.
import * as $protobuf from "protobufjs/minimal.js";
import Long = require("long");

/** Namespace quorate. */
export namespace quorate {

    /** Namespace session. */
    namespace session {

        /**
         * Properties of a ClientMessage.
         * @deprecated Use quorate.session.ClientMessage.$Properties instead.
         */
        interface IClientMessage extends quorate.session.ClientMessage.$Properties {
        }

        /** Represents a ClientMessage. */
        class ClientMessage {

            /**
             * Constructs a new ClientMessage.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.session.ClientMessage.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ClientMessage hello. */
            hello?: (quorate.session.Hello.$Properties|null);

            /** ClientMessage logins. */
            logins: quorate.session.Login.$Properties[];

            /** ClientMessage calls. */
            calls: quorate.session.Call.$Properties[];

            /** ClientMessage requests. */
            requests: quorate.session.Request.$Properties[];

            /** ClientMessage acks. */
            acks: quorate.session.Ack.$Properties[];

            /** ClientMessage cancels. */
            cancels: number[];

            /**
             * Encodes the specified ClientMessage message. Does not implicitly {@link quorate.session.ClientMessage.verify|verify} messages.
             * @param message ClientMessage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.session.ClientMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClientMessage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.session.ClientMessage & quorate.session.ClientMessage.$Shape} ClientMessage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.session.ClientMessage & quorate.session.ClientMessage.$Shape;
        }

        namespace ClientMessage {

            /** Properties of a ClientMessage. */
            interface $Properties {

                /** ClientMessage hello */
                hello?: (quorate.session.Hello.$Properties|null);

                /** ClientMessage logins */
                logins?: (quorate.session.Login.$Properties[]|null);

                /** ClientMessage calls */
                calls?: (quorate.session.Call.$Properties[]|null);

                /** ClientMessage requests */
                requests?: (quorate.session.Request.$Properties[]|null);

                /** ClientMessage acks */
                acks?: (quorate.session.Ack.$Properties[]|null);

                /** ClientMessage cancels */
                cancels?: (number[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ClientMessage. */
            type $Shape = quorate.session.ClientMessage.$Properties;
        }

        /**
         * Properties of a Hello.
         * @deprecated Use quorate.session.Hello.$Properties instead.
         */
        interface IHello extends quorate.session.Hello.$Properties {
        }

        /** Represents a Hello. */
        class Hello {

            /**
             * Constructs a new Hello.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.session.Hello.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Hello version. */
            version: number;

            /** Hello window. */
            window: number;

            /**
             * Encodes the specified Hello message. Does not implicitly {@link quorate.session.Hello.verify|verify} messages.
             * @param message Hello message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.session.Hello.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Hello message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.session.Hello & quorate.session.Hello.$Shape} Hello
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.session.Hello & quorate.session.Hello.$Shape;
        }

        namespace Hello {

            /** Properties of a Hello. */
            interface $Properties {

                /** Hello version */
                version?: (number|null);

                /** Hello window */
                window?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Hello. */
            type $Shape = quorate.session.Hello.$Properties;
        }

        /**
         * Properties of a Login.
         * @deprecated Use quorate.session.Login.$Properties instead.
         */
        interface ILogin extends quorate.session.Login.$Properties {
        }

        /** Represents a Login. */
        class Login {

            /**
             * Constructs a new Login.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.session.Login.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Login login. */
            login: number;

            /** Login token. */
            token: string;

            /** Login client. */
            client: string;

            /**
             * Encodes the specified Login message. Does not implicitly {@link quorate.session.Login.verify|verify} messages.
             * @param message Login message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.session.Login.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Login message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.session.Login & quorate.session.Login.$Shape} Login
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.session.Login & quorate.session.Login.$Shape;
        }

        namespace Login {

            /** Properties of a Login. */
            interface $Properties {

                /** Login login */
                login?: (number|null);

                /** Login token */
                token?: (string|null);

                /** Login client */
                client?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Login. */
            type $Shape = quorate.session.Login.$Properties;
        }

        /**
         * Properties of a Call.
         * @deprecated Use quorate.session.Call.$Properties instead.
         */
        interface ICall extends quorate.session.Call.$Properties {
        }

        /** Represents a Call. */
        class Call {

            /**
             * Constructs a new Call.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.session.Call.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Call id. */
            id: number;

            /** Call method. */
            method: number;

            /** Call request. */
            request: Uint8Array;

            /** Call requestId. */
            requestId: Uint8Array;

            /** Call timeoutMs. */
            timeoutMs: number;

            /** Call minRevision. */
            minRevision: (number|Long);

            /** Call requireLeader. */
            requireLeader: boolean;

            /** Call login. */
            login: number;

            /** Call resumeAfter. */
            resumeAfter: Uint8Array;

            /** Call json. */
            json: boolean;

            /** Call ageMs. */
            ageMs: number;

            /**
             * Encodes the specified Call message. Does not implicitly {@link quorate.session.Call.verify|verify} messages.
             * @param message Call message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.session.Call.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Call message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.session.Call & quorate.session.Call.$Shape} Call
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.session.Call & quorate.session.Call.$Shape;
        }

        namespace Call {

            /** Properties of a Call. */
            interface $Properties {

                /** Call id */
                id?: (number|null);

                /** Call method */
                method?: (number|null);

                /** Call request */
                request?: (Uint8Array|null);

                /** Call requestId */
                requestId?: (Uint8Array|null);

                /** Call timeoutMs */
                timeoutMs?: (number|null);

                /** Call minRevision */
                minRevision?: (number|Long|null);

                /** Call requireLeader */
                requireLeader?: (boolean|null);

                /** Call login */
                login?: (number|null);

                /** Call resumeAfter */
                resumeAfter?: (Uint8Array|null);

                /** Call json */
                json?: (boolean|null);

                /** Call ageMs */
                ageMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Call. */
            type $Shape = quorate.session.Call.$Properties;
        }

        /**
         * Properties of a Request.
         * @deprecated Use quorate.session.Request.$Properties instead.
         */
        interface IRequest extends quorate.session.Request.$Properties {
        }

        /** Represents a Request. */
        class Request {

            /**
             * Constructs a new Request.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.session.Request.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Request call. */
            call: number;

            /** Request request. */
            request: Uint8Array;

            /** Request last. */
            last: boolean;

            /**
             * Encodes the specified Request message. Does not implicitly {@link quorate.session.Request.verify|verify} messages.
             * @param message Request message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.session.Request.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Request message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.session.Request & quorate.session.Request.$Shape} Request
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.session.Request & quorate.session.Request.$Shape;
        }

        namespace Request {

            /** Properties of a Request. */
            interface $Properties {

                /** Request call */
                call?: (number|null);

                /** Request request */
                request?: (Uint8Array|null);

                /** Request last */
                last?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Request. */
            type $Shape = quorate.session.Request.$Properties;
        }

        /**
         * Properties of an Ack.
         * @deprecated Use quorate.session.Ack.$Properties instead.
         */
        interface IAck extends quorate.session.Ack.$Properties {
        }

        /** Represents an Ack. */
        class Ack {

            /**
             * Constructs a new Ack.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.session.Ack.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Ack call. */
            call: number;

            /** Ack bytes. */
            bytes: number;

            /**
             * Encodes the specified Ack message. Does not implicitly {@link quorate.session.Ack.verify|verify} messages.
             * @param message Ack message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.session.Ack.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Ack message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.session.Ack & quorate.session.Ack.$Shape} Ack
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.session.Ack & quorate.session.Ack.$Shape;
        }

        namespace Ack {

            /** Properties of an Ack. */
            interface $Properties {

                /** Ack call */
                call?: (number|null);

                /** Ack bytes */
                bytes?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an Ack. */
            type $Shape = quorate.session.Ack.$Properties;
        }

        /**
         * Properties of a ServerMessage.
         * @deprecated Use quorate.session.ServerMessage.$Properties instead.
         */
        interface IServerMessage extends quorate.session.ServerMessage.$Properties {
        }

        /** Represents a ServerMessage. */
        class ServerMessage {

            /**
             * Constructs a new ServerMessage.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.session.ServerMessage.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ServerMessage welcome. */
            welcome?: (quorate.session.Welcome.$Properties|null);

            /** ServerMessage responses. */
            responses: quorate.session.CallResponse.$Properties[];

            /** ServerMessage drain. */
            drain?: (quorate.session.Drain.$Properties|null);

            /**
             * Encodes the specified ServerMessage message. Does not implicitly {@link quorate.session.ServerMessage.verify|verify} messages.
             * @param message ServerMessage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.session.ServerMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ServerMessage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.session.ServerMessage & quorate.session.ServerMessage.$Shape} ServerMessage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.session.ServerMessage & quorate.session.ServerMessage.$Shape;
        }

        namespace ServerMessage {

            /** Properties of a ServerMessage. */
            interface $Properties {

                /** ServerMessage welcome */
                welcome?: (quorate.session.Welcome.$Properties|null);

                /** ServerMessage responses */
                responses?: (quorate.session.CallResponse.$Properties[]|null);

                /** ServerMessage drain */
                drain?: (quorate.session.Drain.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ServerMessage. */
            type $Shape = quorate.session.ServerMessage.$Properties;
        }

        /**
         * Properties of a Welcome.
         * @deprecated Use quorate.session.Welcome.$Properties instead.
         */
        interface IWelcome extends quorate.session.Welcome.$Properties {
        }

        /** Represents a Welcome. */
        class Welcome {

            /**
             * Constructs a new Welcome.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.session.Welcome.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Welcome version. */
            version: number;

            /** Welcome maxCalls. */
            maxCalls: number;

            /** Welcome maxMessageBytes. */
            maxMessageBytes: number;

            /**
             * Encodes the specified Welcome message. Does not implicitly {@link quorate.session.Welcome.verify|verify} messages.
             * @param message Welcome message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.session.Welcome.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Welcome message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.session.Welcome & quorate.session.Welcome.$Shape} Welcome
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.session.Welcome & quorate.session.Welcome.$Shape;
        }

        namespace Welcome {

            /** Properties of a Welcome. */
            interface $Properties {

                /** Welcome version */
                version?: (number|null);

                /** Welcome maxCalls */
                maxCalls?: (number|null);

                /** Welcome maxMessageBytes */
                maxMessageBytes?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Welcome. */
            type $Shape = quorate.session.Welcome.$Properties;
        }

        /**
         * Properties of a CallResponse.
         * @deprecated Use quorate.session.CallResponse.$Properties instead.
         */
        interface ICallResponse extends quorate.session.CallResponse.$Properties {
        }

        /** Represents a CallResponse. */
        class CallResponse {

            /**
             * Constructs a new CallResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.session.CallResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CallResponse call. */
            call: number;

            /** CallResponse message. */
            message: Uint8Array;

            /** CallResponse partial. */
            partial: boolean;

            /** CallResponse more. */
            more: boolean;

            /** CallResponse code. */
            code: number;

            /** CallResponse text. */
            text: string;

            /** CallResponse unknown. */
            unknown: boolean;

            /** CallResponse timing. */
            timing: string;

            /** CallResponse reason. */
            reason: string;

            /** CallResponse retryAfterMs. */
            retryAfterMs: number;

            /** CallResponse hint. */
            hint: string;

            /**
             * Encodes the specified CallResponse message. Does not implicitly {@link quorate.session.CallResponse.verify|verify} messages.
             * @param message CallResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.session.CallResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CallResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.session.CallResponse & quorate.session.CallResponse.$Shape} CallResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.session.CallResponse & quorate.session.CallResponse.$Shape;
        }

        namespace CallResponse {

            /** Properties of a CallResponse. */
            interface $Properties {

                /** CallResponse call */
                call?: (number|null);

                /** CallResponse message */
                message?: (Uint8Array|null);

                /** CallResponse partial */
                partial?: (boolean|null);

                /** CallResponse more */
                more?: (boolean|null);

                /** CallResponse code */
                code?: (number|null);

                /** CallResponse text */
                text?: (string|null);

                /** CallResponse unknown */
                unknown?: (boolean|null);

                /** CallResponse timing */
                timing?: (string|null);

                /** CallResponse reason */
                reason?: (string|null);

                /** CallResponse retryAfterMs */
                retryAfterMs?: (number|null);

                /** CallResponse hint */
                hint?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CallResponse. */
            type $Shape = quorate.session.CallResponse.$Properties;
        }

        /**
         * Properties of a Drain.
         * @deprecated Use quorate.session.Drain.$Properties instead.
         */
        interface IDrain extends quorate.session.Drain.$Properties {
        }

        /** Represents a Drain. */
        class Drain {

            /**
             * Constructs a new Drain.
             * @param [properties] Properties to set
             */
            constructor(properties?: quorate.session.Drain.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Drain reason. */
            reason: string;

            /** Drain ms. */
            ms: number;

            /**
             * Encodes the specified Drain message. Does not implicitly {@link quorate.session.Drain.verify|verify} messages.
             * @param message Drain message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: quorate.session.Drain.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Drain message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {quorate.session.Drain & quorate.session.Drain.$Shape} Drain
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.session.Drain & quorate.session.Drain.$Shape;
        }

        namespace Drain {

            /** Properties of a Drain. */
            interface $Properties {

                /** Drain reason */
                reason?: (string|null);

                /** Drain ms */
                ms?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Drain. */
            type $Shape = quorate.session.Drain.$Properties;
        }
    }
}
