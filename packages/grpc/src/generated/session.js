// Generated from src/proto/session.proto by `npm run generate`. Do not edit.
/*eslint-disable block-scoped-var, id-length, no-control-regex, no-magic-numbers, no-mixed-operators, no-prototype-builtins, no-redeclare, no-shadow, no-var, sort-vars, default-case, jsdoc/require-param*/
import $protobuf from "protobufjs/minimal.js";

// Common aliases
const $Reader = $protobuf.Reader, $Writer = $protobuf.Writer, $util = $protobuf.util;
const $Object = $util.global.Object, $undefined = $util.global.undefined, $Error = $util.global.Error, $RangeError = $util.global.RangeError;

// Exported root namespace
const $root = $protobuf.roots["session"] || ($protobuf.roots["session"] = {});

export const quorate = $root.quorate = (() => {

    /**
     * Namespace quorate.
     * @exports quorate
     * @namespace
     */
    const quorate = {};

    quorate.session = (function() {

        /**
         * Namespace session.
         * @memberof quorate
         * @namespace
         */
        const session = {};

        session.ClientMessage = (function() {

            /**
             * Properties of a ClientMessage.
             * @typedef {Object} quorate.session.ClientMessage.$Properties
             * @property {quorate.session.Hello.$Properties|null} [hello] ClientMessage hello
             * @property {Array.<quorate.session.Login.$Properties>|null} [logins] ClientMessage logins
             * @property {Array.<quorate.session.Call.$Properties>|null} [calls] ClientMessage calls
             * @property {Array.<quorate.session.Request.$Properties>|null} [requests] ClientMessage requests
             * @property {Array.<quorate.session.Ack.$Properties>|null} [acks] ClientMessage acks
             * @property {Array.<number>|null} [cancels] ClientMessage cancels
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a ClientMessage.
             * @memberof quorate.session
             * @interface IClientMessage
             * @augments quorate.session.ClientMessage.$Properties
             * @deprecated Use quorate.session.ClientMessage.$Properties instead.
             */

            /**
             * Shape of a ClientMessage.
             * @typedef {quorate.session.ClientMessage.$Properties} quorate.session.ClientMessage.$Shape
             */

            /**
             * Constructs a new ClientMessage.
             * @memberof quorate.session
             * @classdesc Represents a ClientMessage.
             * @constructor
             * @param {quorate.session.ClientMessage.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const ClientMessage = function (properties) {
                this.logins = [];
                this.calls = [];
                this.requests = [];
                this.acks = [];
                this.cancels = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * ClientMessage hello.
             * @member {quorate.session.Hello.$Properties|null|undefined} hello
             * @memberof quorate.session.ClientMessage
             * @instance
             */
            ClientMessage.prototype.hello = null;

            /**
             * ClientMessage logins.
             * @member {Array.<quorate.session.Login.$Properties>} logins
             * @memberof quorate.session.ClientMessage
             * @instance
             */
            ClientMessage.prototype.logins = $util.emptyArray;

            /**
             * ClientMessage calls.
             * @member {Array.<quorate.session.Call.$Properties>} calls
             * @memberof quorate.session.ClientMessage
             * @instance
             */
            ClientMessage.prototype.calls = $util.emptyArray;

            /**
             * ClientMessage requests.
             * @member {Array.<quorate.session.Request.$Properties>} requests
             * @memberof quorate.session.ClientMessage
             * @instance
             */
            ClientMessage.prototype.requests = $util.emptyArray;

            /**
             * ClientMessage acks.
             * @member {Array.<quorate.session.Ack.$Properties>} acks
             * @memberof quorate.session.ClientMessage
             * @instance
             */
            ClientMessage.prototype.acks = $util.emptyArray;

            /**
             * ClientMessage cancels.
             * @member {Array.<number>} cancels
             * @memberof quorate.session.ClientMessage
             * @instance
             */
            ClientMessage.prototype.cancels = $util.emptyArray;

            /**
             * Encodes the specified ClientMessage message. Does not implicitly {@link quorate.session.ClientMessage.verify|verify} messages.
             * @function encode
             * @memberof quorate.session.ClientMessage
             * @static
             * @param {quorate.session.ClientMessage.$Properties} message ClientMessage message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            ClientMessage.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.hello != null && $Object.hasOwnProperty.call(message, "hello"))
                    $root.quorate.session.Hello.encode(message.hello, writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                if (message.logins != null && message.logins.length)
                    for (let i = 0; i < message.logins.length; ++i)
                        $root.quorate.session.Login.encode(message.logins[i], writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.calls != null && message.calls.length)
                    for (let i = 0; i < message.calls.length; ++i)
                        $root.quorate.session.Call.encode(message.calls[i], writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.requests != null && message.requests.length)
                    for (let i = 0; i < message.requests.length; ++i)
                        $root.quorate.session.Request.encode(message.requests[i], writer.uint32(/* id 4, wireType 2 =*/34).fork(), _depth + 1).ldelim();
                if (message.acks != null && message.acks.length)
                    for (let i = 0; i < message.acks.length; ++i)
                        $root.quorate.session.Ack.encode(message.acks[i], writer.uint32(/* id 5, wireType 2 =*/42).fork(), _depth + 1).ldelim();
                if (message.cancels != null && message.cancels.length)
                    writer.uint32(/* id 6, wireType 2 =*/50).uint32s(message.cancels);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a ClientMessage message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.session.ClientMessage
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.session.ClientMessage & quorate.session.ClientMessage.$Shape} ClientMessage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            ClientMessage.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.session.ClientMessage();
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
                            message.hello = $root.quorate.session.Hello.decode(reader, reader.size(), $undefined, _depth + 1, message.hello);
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if (!(message.logins && message.logins.length))
                                message.logins = [];
                            message.logins.push($root.quorate.session.Login.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if (!(message.calls && message.calls.length))
                                message.calls = [];
                            message.calls.push($root.quorate.session.Call.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if (!(message.requests && message.requests.length))
                                message.requests = [];
                            message.requests.push($root.quorate.session.Request.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            if (!(message.acks && message.acks.length))
                                message.acks = [];
                            message.acks.push($root.quorate.session.Ack.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 6: {
                            if (wireType === 2) {
                                if (!(message.cancels && message.cancels.length))
                                    message.cancels = [];
                                reader.uint32s(message.cancels);
                                continue;
                            }
                            if (wireType !== 0)
                                break;
                            if (!(message.cancels && message.cancels.length))
                                message.cancels = [];
                            message.cancels.push(reader.uint32());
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

            return ClientMessage;
        })();

        session.Hello = (function() {

            /**
             * Properties of a Hello.
             * @typedef {Object} quorate.session.Hello.$Properties
             * @property {number|null} [version] Hello version
             * @property {number|null} [window] Hello window
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Hello.
             * @memberof quorate.session
             * @interface IHello
             * @augments quorate.session.Hello.$Properties
             * @deprecated Use quorate.session.Hello.$Properties instead.
             */

            /**
             * Shape of a Hello.
             * @typedef {quorate.session.Hello.$Properties} quorate.session.Hello.$Shape
             */

            /**
             * Constructs a new Hello.
             * @memberof quorate.session
             * @classdesc Represents a Hello.
             * @constructor
             * @param {quorate.session.Hello.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Hello = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Hello version.
             * @member {number} version
             * @memberof quorate.session.Hello
             * @instance
             */
            Hello.prototype.version = 0;

            /**
             * Hello window.
             * @member {number} window
             * @memberof quorate.session.Hello
             * @instance
             */
            Hello.prototype.window = 0;

            /**
             * Encodes the specified Hello message. Does not implicitly {@link quorate.session.Hello.verify|verify} messages.
             * @function encode
             * @memberof quorate.session.Hello
             * @static
             * @param {quorate.session.Hello.$Properties} message Hello message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Hello.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.version != null && $Object.hasOwnProperty.call(message, "version") && message.version !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.version);
                if (message.window != null && $Object.hasOwnProperty.call(message, "window") && message.window !== 0)
                    writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.window);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Hello message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.session.Hello
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.session.Hello & quorate.session.Hello.$Shape} Hello
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Hello.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.session.Hello();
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
                            if (value = reader.uint32())
                                message.window = value;
                            else
                                delete message.window;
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

            return Hello;
        })();

        session.Login = (function() {

            /**
             * Properties of a Login.
             * @typedef {Object} quorate.session.Login.$Properties
             * @property {number|null} [login] Login login
             * @property {string|null} [token] Login token
             * @property {string|null} [client] Login client
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Login.
             * @memberof quorate.session
             * @interface ILogin
             * @augments quorate.session.Login.$Properties
             * @deprecated Use quorate.session.Login.$Properties instead.
             */

            /**
             * Shape of a Login.
             * @typedef {quorate.session.Login.$Properties} quorate.session.Login.$Shape
             */

            /**
             * Constructs a new Login.
             * @memberof quorate.session
             * @classdesc Represents a Login.
             * @constructor
             * @param {quorate.session.Login.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Login = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Login login.
             * @member {number} login
             * @memberof quorate.session.Login
             * @instance
             */
            Login.prototype.login = 0;

            /**
             * Login token.
             * @member {string} token
             * @memberof quorate.session.Login
             * @instance
             */
            Login.prototype.token = "";

            /**
             * Login client.
             * @member {string} client
             * @memberof quorate.session.Login
             * @instance
             */
            Login.prototype.client = "";

            /**
             * Encodes the specified Login message. Does not implicitly {@link quorate.session.Login.verify|verify} messages.
             * @function encode
             * @memberof quorate.session.Login
             * @static
             * @param {quorate.session.Login.$Properties} message Login message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Login.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.login != null && $Object.hasOwnProperty.call(message, "login") && message.login !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.login);
                if (message.token != null && $Object.hasOwnProperty.call(message, "token") && message.token !== "")
                    writer.uint32(/* id 2, wireType 2 =*/18).string(message.token);
                if (message.client != null && $Object.hasOwnProperty.call(message, "client") && message.client !== "")
                    writer.uint32(/* id 3, wireType 2 =*/26).string(message.client);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Login message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.session.Login
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.session.Login & quorate.session.Login.$Shape} Login
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Login.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.session.Login();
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
                                message.login = value;
                            else
                                delete message.login;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.token = value;
                            else
                                delete message.token;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.client = value;
                            else
                                delete message.client;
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

            return Login;
        })();

        session.Call = (function() {

            /**
             * Properties of a Call.
             * @typedef {Object} quorate.session.Call.$Properties
             * @property {number|null} [id] Call id
             * @property {number|null} [method] Call method
             * @property {Uint8Array|null} [request] Call request
             * @property {Uint8Array|null} [requestId] Call requestId
             * @property {number|null} [timeoutMs] Call timeoutMs
             * @property {number|Long|null} [minRevision] Call minRevision
             * @property {boolean|null} [requireLeader] Call requireLeader
             * @property {number|null} [login] Call login
             * @property {Uint8Array|null} [resumeAfter] Call resumeAfter
             * @property {boolean|null} [json] Call json
             * @property {number|null} [ageMs] Call ageMs
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Call.
             * @memberof quorate.session
             * @interface ICall
             * @augments quorate.session.Call.$Properties
             * @deprecated Use quorate.session.Call.$Properties instead.
             */

            /**
             * Shape of a Call.
             * @typedef {quorate.session.Call.$Properties} quorate.session.Call.$Shape
             */

            /**
             * Constructs a new Call.
             * @memberof quorate.session
             * @classdesc Represents a Call.
             * @constructor
             * @param {quorate.session.Call.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Call = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Call id.
             * @member {number} id
             * @memberof quorate.session.Call
             * @instance
             */
            Call.prototype.id = 0;

            /**
             * Call method.
             * @member {number} method
             * @memberof quorate.session.Call
             * @instance
             */
            Call.prototype.method = 0;

            /**
             * Call request.
             * @member {Uint8Array} request
             * @memberof quorate.session.Call
             * @instance
             */
            Call.prototype.request = $util.newBuffer([]);

            /**
             * Call requestId.
             * @member {Uint8Array} requestId
             * @memberof quorate.session.Call
             * @instance
             */
            Call.prototype.requestId = $util.newBuffer([]);

            /**
             * Call timeoutMs.
             * @member {number} timeoutMs
             * @memberof quorate.session.Call
             * @instance
             */
            Call.prototype.timeoutMs = 0;

            /**
             * Call minRevision.
             * @member {number|Long} minRevision
             * @memberof quorate.session.Call
             * @instance
             */
            Call.prototype.minRevision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Call requireLeader.
             * @member {boolean} requireLeader
             * @memberof quorate.session.Call
             * @instance
             */
            Call.prototype.requireLeader = false;

            /**
             * Call login.
             * @member {number} login
             * @memberof quorate.session.Call
             * @instance
             */
            Call.prototype.login = 0;

            /**
             * Call resumeAfter.
             * @member {Uint8Array} resumeAfter
             * @memberof quorate.session.Call
             * @instance
             */
            Call.prototype.resumeAfter = $util.newBuffer([]);

            /**
             * Call json.
             * @member {boolean} json
             * @memberof quorate.session.Call
             * @instance
             */
            Call.prototype.json = false;

            /**
             * Call ageMs.
             * @member {number} ageMs
             * @memberof quorate.session.Call
             * @instance
             */
            Call.prototype.ageMs = 0;

            /**
             * Encodes the specified Call message. Does not implicitly {@link quorate.session.Call.verify|verify} messages.
             * @function encode
             * @memberof quorate.session.Call
             * @static
             * @param {quorate.session.Call.$Properties} message Call message or plain object to encode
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
                if (message.id != null && $Object.hasOwnProperty.call(message, "id") && message.id !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.id);
                if (message.method != null && $Object.hasOwnProperty.call(message, "method") && message.method !== 0)
                    writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.method);
                if (message.request != null && $Object.hasOwnProperty.call(message, "request") && message.request.length)
                    writer.uint32(/* id 3, wireType 2 =*/26).bytes(message.request);
                if (message.requestId != null && $Object.hasOwnProperty.call(message, "requestId") && message.requestId.length)
                    writer.uint32(/* id 4, wireType 2 =*/34).bytes(message.requestId);
                if (message.timeoutMs != null && $Object.hasOwnProperty.call(message, "timeoutMs") && message.timeoutMs !== 0)
                    writer.uint32(/* id 5, wireType 0 =*/40).uint32(message.timeoutMs);
                if (message.minRevision != null && $Object.hasOwnProperty.call(message, "minRevision") && (typeof message.minRevision === "object" ? message.minRevision.low || message.minRevision.high : message.minRevision !== 0))
                    writer.uint32(/* id 6, wireType 0 =*/48).uint64(message.minRevision);
                if (message.requireLeader != null && $Object.hasOwnProperty.call(message, "requireLeader") && message.requireLeader !== false)
                    writer.uint32(/* id 7, wireType 0 =*/56).bool(message.requireLeader);
                if (message.login != null && $Object.hasOwnProperty.call(message, "login") && message.login !== 0)
                    writer.uint32(/* id 8, wireType 0 =*/64).uint32(message.login);
                if (message.resumeAfter != null && $Object.hasOwnProperty.call(message, "resumeAfter") && message.resumeAfter.length)
                    writer.uint32(/* id 9, wireType 2 =*/74).bytes(message.resumeAfter);
                if (message.json != null && $Object.hasOwnProperty.call(message, "json") && message.json !== false)
                    writer.uint32(/* id 10, wireType 0 =*/80).bool(message.json);
                if (message.ageMs != null && $Object.hasOwnProperty.call(message, "ageMs") && message.ageMs !== 0)
                    writer.uint32(/* id 11, wireType 0 =*/88).uint32(message.ageMs);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Call message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.session.Call
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.session.Call & quorate.session.Call.$Shape} Call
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
                message = _target || new $root.quorate.session.Call();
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
                                message.id = value;
                            else
                                delete message.id;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.method = value;
                            else
                                delete message.method;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.request = value;
                            else
                                delete message.request;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.requestId = value;
                            else
                                delete message.requestId;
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
                                message.login = value;
                            else
                                delete message.login;
                            continue;
                        }
                    case 9: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.resumeAfter = value;
                            else
                                delete message.resumeAfter;
                            continue;
                        }
                    case 10: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.json = value;
                            else
                                delete message.json;
                            continue;
                        }
                    case 11: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.ageMs = value;
                            else
                                delete message.ageMs;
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

        session.Request = (function() {

            /**
             * Properties of a Request.
             * @typedef {Object} quorate.session.Request.$Properties
             * @property {number|null} [call] Request call
             * @property {Uint8Array|null} [request] Request request
             * @property {boolean|null} [last] Request last
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Request.
             * @memberof quorate.session
             * @interface IRequest
             * @augments quorate.session.Request.$Properties
             * @deprecated Use quorate.session.Request.$Properties instead.
             */

            /**
             * Shape of a Request.
             * @typedef {quorate.session.Request.$Properties} quorate.session.Request.$Shape
             */

            /**
             * Constructs a new Request.
             * @memberof quorate.session
             * @classdesc Represents a Request.
             * @constructor
             * @param {quorate.session.Request.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Request = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Request call.
             * @member {number} call
             * @memberof quorate.session.Request
             * @instance
             */
            Request.prototype.call = 0;

            /**
             * Request request.
             * @member {Uint8Array} request
             * @memberof quorate.session.Request
             * @instance
             */
            Request.prototype.request = $util.newBuffer([]);

            /**
             * Request last.
             * @member {boolean} last
             * @memberof quorate.session.Request
             * @instance
             */
            Request.prototype.last = false;

            /**
             * Encodes the specified Request message. Does not implicitly {@link quorate.session.Request.verify|verify} messages.
             * @function encode
             * @memberof quorate.session.Request
             * @static
             * @param {quorate.session.Request.$Properties} message Request message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Request.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.call != null && $Object.hasOwnProperty.call(message, "call") && message.call !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.call);
                if (message.request != null && $Object.hasOwnProperty.call(message, "request") && message.request.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.request);
                if (message.last != null && $Object.hasOwnProperty.call(message, "last") && message.last !== false)
                    writer.uint32(/* id 3, wireType 0 =*/24).bool(message.last);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Request message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.session.Request
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.session.Request & quorate.session.Request.$Shape} Request
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Request.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.session.Request();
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
                                message.call = value;
                            else
                                delete message.call;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.request = value;
                            else
                                delete message.request;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.last = value;
                            else
                                delete message.last;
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

            return Request;
        })();

        session.Ack = (function() {

            /**
             * Properties of an Ack.
             * @typedef {Object} quorate.session.Ack.$Properties
             * @property {number|null} [call] Ack call
             * @property {number|null} [bytes] Ack bytes
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an Ack.
             * @memberof quorate.session
             * @interface IAck
             * @augments quorate.session.Ack.$Properties
             * @deprecated Use quorate.session.Ack.$Properties instead.
             */

            /**
             * Shape of an Ack.
             * @typedef {quorate.session.Ack.$Properties} quorate.session.Ack.$Shape
             */

            /**
             * Constructs a new Ack.
             * @memberof quorate.session
             * @classdesc Represents an Ack.
             * @constructor
             * @param {quorate.session.Ack.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Ack = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Ack call.
             * @member {number} call
             * @memberof quorate.session.Ack
             * @instance
             */
            Ack.prototype.call = 0;

            /**
             * Ack bytes.
             * @member {number} bytes
             * @memberof quorate.session.Ack
             * @instance
             */
            Ack.prototype.bytes = 0;

            /**
             * Encodes the specified Ack message. Does not implicitly {@link quorate.session.Ack.verify|verify} messages.
             * @function encode
             * @memberof quorate.session.Ack
             * @static
             * @param {quorate.session.Ack.$Properties} message Ack message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Ack.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.call != null && $Object.hasOwnProperty.call(message, "call") && message.call !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.call);
                if (message.bytes != null && $Object.hasOwnProperty.call(message, "bytes") && message.bytes !== 0)
                    writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.bytes);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an Ack message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.session.Ack
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.session.Ack & quorate.session.Ack.$Shape} Ack
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Ack.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.session.Ack();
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
                                message.call = value;
                            else
                                delete message.call;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.bytes = value;
                            else
                                delete message.bytes;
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

            return Ack;
        })();

        session.ServerMessage = (function() {

            /**
             * Properties of a ServerMessage.
             * @typedef {Object} quorate.session.ServerMessage.$Properties
             * @property {quorate.session.Welcome.$Properties|null} [welcome] ServerMessage welcome
             * @property {Array.<quorate.session.CallResponse.$Properties>|null} [responses] ServerMessage responses
             * @property {quorate.session.Drain.$Properties|null} [drain] ServerMessage drain
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a ServerMessage.
             * @memberof quorate.session
             * @interface IServerMessage
             * @augments quorate.session.ServerMessage.$Properties
             * @deprecated Use quorate.session.ServerMessage.$Properties instead.
             */

            /**
             * Shape of a ServerMessage.
             * @typedef {quorate.session.ServerMessage.$Properties} quorate.session.ServerMessage.$Shape
             */

            /**
             * Constructs a new ServerMessage.
             * @memberof quorate.session
             * @classdesc Represents a ServerMessage.
             * @constructor
             * @param {quorate.session.ServerMessage.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const ServerMessage = function (properties) {
                this.responses = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * ServerMessage welcome.
             * @member {quorate.session.Welcome.$Properties|null|undefined} welcome
             * @memberof quorate.session.ServerMessage
             * @instance
             */
            ServerMessage.prototype.welcome = null;

            /**
             * ServerMessage responses.
             * @member {Array.<quorate.session.CallResponse.$Properties>} responses
             * @memberof quorate.session.ServerMessage
             * @instance
             */
            ServerMessage.prototype.responses = $util.emptyArray;

            /**
             * ServerMessage drain.
             * @member {quorate.session.Drain.$Properties|null|undefined} drain
             * @memberof quorate.session.ServerMessage
             * @instance
             */
            ServerMessage.prototype.drain = null;

            /**
             * Encodes the specified ServerMessage message. Does not implicitly {@link quorate.session.ServerMessage.verify|verify} messages.
             * @function encode
             * @memberof quorate.session.ServerMessage
             * @static
             * @param {quorate.session.ServerMessage.$Properties} message ServerMessage message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            ServerMessage.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.welcome != null && $Object.hasOwnProperty.call(message, "welcome"))
                    $root.quorate.session.Welcome.encode(message.welcome, writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                if (message.responses != null && message.responses.length)
                    for (let i = 0; i < message.responses.length; ++i)
                        $root.quorate.session.CallResponse.encode(message.responses[i], writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.drain != null && $Object.hasOwnProperty.call(message, "drain"))
                    $root.quorate.session.Drain.encode(message.drain, writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a ServerMessage message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.session.ServerMessage
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.session.ServerMessage & quorate.session.ServerMessage.$Shape} ServerMessage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            ServerMessage.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.session.ServerMessage();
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
                            message.welcome = $root.quorate.session.Welcome.decode(reader, reader.size(), $undefined, _depth + 1, message.welcome);
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if (!(message.responses && message.responses.length))
                                message.responses = [];
                            message.responses.push($root.quorate.session.CallResponse.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            message.drain = $root.quorate.session.Drain.decode(reader, reader.size(), $undefined, _depth + 1, message.drain);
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

            return ServerMessage;
        })();

        session.Welcome = (function() {

            /**
             * Properties of a Welcome.
             * @typedef {Object} quorate.session.Welcome.$Properties
             * @property {number|null} [version] Welcome version
             * @property {number|null} [maxCalls] Welcome maxCalls
             * @property {number|null} [maxMessageBytes] Welcome maxMessageBytes
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Welcome.
             * @memberof quorate.session
             * @interface IWelcome
             * @augments quorate.session.Welcome.$Properties
             * @deprecated Use quorate.session.Welcome.$Properties instead.
             */

            /**
             * Shape of a Welcome.
             * @typedef {quorate.session.Welcome.$Properties} quorate.session.Welcome.$Shape
             */

            /**
             * Constructs a new Welcome.
             * @memberof quorate.session
             * @classdesc Represents a Welcome.
             * @constructor
             * @param {quorate.session.Welcome.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Welcome = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Welcome version.
             * @member {number} version
             * @memberof quorate.session.Welcome
             * @instance
             */
            Welcome.prototype.version = 0;

            /**
             * Welcome maxCalls.
             * @member {number} maxCalls
             * @memberof quorate.session.Welcome
             * @instance
             */
            Welcome.prototype.maxCalls = 0;

            /**
             * Welcome maxMessageBytes.
             * @member {number} maxMessageBytes
             * @memberof quorate.session.Welcome
             * @instance
             */
            Welcome.prototype.maxMessageBytes = 0;

            /**
             * Encodes the specified Welcome message. Does not implicitly {@link quorate.session.Welcome.verify|verify} messages.
             * @function encode
             * @memberof quorate.session.Welcome
             * @static
             * @param {quorate.session.Welcome.$Properties} message Welcome message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Welcome.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.version != null && $Object.hasOwnProperty.call(message, "version") && message.version !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.version);
                if (message.maxCalls != null && $Object.hasOwnProperty.call(message, "maxCalls") && message.maxCalls !== 0)
                    writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.maxCalls);
                if (message.maxMessageBytes != null && $Object.hasOwnProperty.call(message, "maxMessageBytes") && message.maxMessageBytes !== 0)
                    writer.uint32(/* id 3, wireType 0 =*/24).uint32(message.maxMessageBytes);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Welcome message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.session.Welcome
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.session.Welcome & quorate.session.Welcome.$Shape} Welcome
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Welcome.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.session.Welcome();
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
                            if (value = reader.uint32())
                                message.maxCalls = value;
                            else
                                delete message.maxCalls;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.maxMessageBytes = value;
                            else
                                delete message.maxMessageBytes;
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

            return Welcome;
        })();

        session.CallResponse = (function() {

            /**
             * Properties of a CallResponse.
             * @typedef {Object} quorate.session.CallResponse.$Properties
             * @property {number|null} [call] CallResponse call
             * @property {Uint8Array|null} [message] CallResponse message
             * @property {boolean|null} [partial] CallResponse partial
             * @property {boolean|null} [more] CallResponse more
             * @property {number|null} [code] CallResponse code
             * @property {string|null} [text] CallResponse text
             * @property {boolean|null} [unknown] CallResponse unknown
             * @property {string|null} [timing] CallResponse timing
             * @property {string|null} [reason] CallResponse reason
             * @property {number|null} [retryAfterMs] CallResponse retryAfterMs
             * @property {string|null} [hint] CallResponse hint
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a CallResponse.
             * @memberof quorate.session
             * @interface ICallResponse
             * @augments quorate.session.CallResponse.$Properties
             * @deprecated Use quorate.session.CallResponse.$Properties instead.
             */

            /**
             * Shape of a CallResponse.
             * @typedef {quorate.session.CallResponse.$Properties} quorate.session.CallResponse.$Shape
             */

            /**
             * Constructs a new CallResponse.
             * @memberof quorate.session
             * @classdesc Represents a CallResponse.
             * @constructor
             * @param {quorate.session.CallResponse.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const CallResponse = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * CallResponse call.
             * @member {number} call
             * @memberof quorate.session.CallResponse
             * @instance
             */
            CallResponse.prototype.call = 0;

            /**
             * CallResponse message.
             * @member {Uint8Array} message
             * @memberof quorate.session.CallResponse
             * @instance
             */
            CallResponse.prototype.message = $util.newBuffer([]);

            /**
             * CallResponse partial.
             * @member {boolean} partial
             * @memberof quorate.session.CallResponse
             * @instance
             */
            CallResponse.prototype.partial = false;

            /**
             * CallResponse more.
             * @member {boolean} more
             * @memberof quorate.session.CallResponse
             * @instance
             */
            CallResponse.prototype.more = false;

            /**
             * CallResponse code.
             * @member {number} code
             * @memberof quorate.session.CallResponse
             * @instance
             */
            CallResponse.prototype.code = 0;

            /**
             * CallResponse text.
             * @member {string} text
             * @memberof quorate.session.CallResponse
             * @instance
             */
            CallResponse.prototype.text = "";

            /**
             * CallResponse unknown.
             * @member {boolean} unknown
             * @memberof quorate.session.CallResponse
             * @instance
             */
            CallResponse.prototype.unknown = false;

            /**
             * CallResponse timing.
             * @member {string} timing
             * @memberof quorate.session.CallResponse
             * @instance
             */
            CallResponse.prototype.timing = "";

            /**
             * CallResponse reason.
             * @member {string} reason
             * @memberof quorate.session.CallResponse
             * @instance
             */
            CallResponse.prototype.reason = "";

            /**
             * CallResponse retryAfterMs.
             * @member {number} retryAfterMs
             * @memberof quorate.session.CallResponse
             * @instance
             */
            CallResponse.prototype.retryAfterMs = 0;

            /**
             * CallResponse hint.
             * @member {string} hint
             * @memberof quorate.session.CallResponse
             * @instance
             */
            CallResponse.prototype.hint = "";

            /**
             * Encodes the specified CallResponse message. Does not implicitly {@link quorate.session.CallResponse.verify|verify} messages.
             * @function encode
             * @memberof quorate.session.CallResponse
             * @static
             * @param {quorate.session.CallResponse.$Properties} message CallResponse message or plain object to encode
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
                if (message.call != null && $Object.hasOwnProperty.call(message, "call") && message.call !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.call);
                if (message.message != null && $Object.hasOwnProperty.call(message, "message") && message.message.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.message);
                if (message.partial != null && $Object.hasOwnProperty.call(message, "partial") && message.partial !== false)
                    writer.uint32(/* id 3, wireType 0 =*/24).bool(message.partial);
                if (message.more != null && $Object.hasOwnProperty.call(message, "more") && message.more !== false)
                    writer.uint32(/* id 4, wireType 0 =*/32).bool(message.more);
                if (message.code != null && $Object.hasOwnProperty.call(message, "code") && message.code !== 0)
                    writer.uint32(/* id 5, wireType 0 =*/40).uint32(message.code);
                if (message.text != null && $Object.hasOwnProperty.call(message, "text") && message.text !== "")
                    writer.uint32(/* id 6, wireType 2 =*/50).string(message.text);
                if (message.unknown != null && $Object.hasOwnProperty.call(message, "unknown") && message.unknown !== false)
                    writer.uint32(/* id 7, wireType 0 =*/56).bool(message.unknown);
                if (message.timing != null && $Object.hasOwnProperty.call(message, "timing") && message.timing !== "")
                    writer.uint32(/* id 8, wireType 2 =*/66).string(message.timing);
                if (message.reason != null && $Object.hasOwnProperty.call(message, "reason") && message.reason !== "")
                    writer.uint32(/* id 9, wireType 2 =*/74).string(message.reason);
                if (message.retryAfterMs != null && $Object.hasOwnProperty.call(message, "retryAfterMs") && message.retryAfterMs !== 0)
                    writer.uint32(/* id 10, wireType 0 =*/80).uint32(message.retryAfterMs);
                if (message.hint != null && $Object.hasOwnProperty.call(message, "hint") && message.hint !== "")
                    writer.uint32(/* id 11, wireType 2 =*/90).string(message.hint);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a CallResponse message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.session.CallResponse
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.session.CallResponse & quorate.session.CallResponse.$Shape} CallResponse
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
                message = _target || new $root.quorate.session.CallResponse();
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
                                message.call = value;
                            else
                                delete message.call;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.message = value;
                            else
                                delete message.message;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.partial = value;
                            else
                                delete message.partial;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.more = value;
                            else
                                delete message.more;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.code = value;
                            else
                                delete message.code;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.text = value;
                            else
                                delete message.text;
                            continue;
                        }
                    case 7: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.unknown = value;
                            else
                                delete message.unknown;
                            continue;
                        }
                    case 8: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.timing = value;
                            else
                                delete message.timing;
                            continue;
                        }
                    case 9: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.reason = value;
                            else
                                delete message.reason;
                            continue;
                        }
                    case 10: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.retryAfterMs = value;
                            else
                                delete message.retryAfterMs;
                            continue;
                        }
                    case 11: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.hint = value;
                            else
                                delete message.hint;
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

        session.Drain = (function() {

            /**
             * Properties of a Drain.
             * @typedef {Object} quorate.session.Drain.$Properties
             * @property {string|null} [reason] Drain reason
             * @property {number|null} [ms] Drain ms
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Drain.
             * @memberof quorate.session
             * @interface IDrain
             * @augments quorate.session.Drain.$Properties
             * @deprecated Use quorate.session.Drain.$Properties instead.
             */

            /**
             * Shape of a Drain.
             * @typedef {quorate.session.Drain.$Properties} quorate.session.Drain.$Shape
             */

            /**
             * Constructs a new Drain.
             * @memberof quorate.session
             * @classdesc Represents a Drain.
             * @constructor
             * @param {quorate.session.Drain.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Drain = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Drain reason.
             * @member {string} reason
             * @memberof quorate.session.Drain
             * @instance
             */
            Drain.prototype.reason = "";

            /**
             * Drain ms.
             * @member {number} ms
             * @memberof quorate.session.Drain
             * @instance
             */
            Drain.prototype.ms = 0;

            /**
             * Encodes the specified Drain message. Does not implicitly {@link quorate.session.Drain.verify|verify} messages.
             * @function encode
             * @memberof quorate.session.Drain
             * @static
             * @param {quorate.session.Drain.$Properties} message Drain message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Drain.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.reason != null && $Object.hasOwnProperty.call(message, "reason") && message.reason !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.reason);
                if (message.ms != null && $Object.hasOwnProperty.call(message, "ms") && message.ms !== 0)
                    writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.ms);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Drain message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.session.Drain
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.session.Drain & quorate.session.Drain.$Shape} Drain
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Drain.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.session.Drain();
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
                                message.reason = value;
                            else
                                delete message.reason;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.ms = value;
                            else
                                delete message.ms;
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

            return Drain;
        })();

        return session;
    })();

    return quorate;
})();

export {
  $root as default
};
