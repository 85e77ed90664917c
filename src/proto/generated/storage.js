// Generated from src/proto/storage.proto by `npm run generate`. Do not edit.
/*eslint-disable block-scoped-var, id-length, no-control-regex, no-magic-numbers, no-mixed-operators, no-prototype-builtins, no-redeclare, no-shadow, no-var, sort-vars, default-case, jsdoc/require-param*/
import $protobuf from "../protobuf.ts";

// Common aliases
const $Reader = $protobuf.Reader, $Writer = $protobuf.Writer, $util = $protobuf.util;
const $Object = $util.global.Object, $undefined = $util.global.undefined, $Error = $util.global.Error, $RangeError = $util.global.RangeError;

// Exported root namespace
const $root = $protobuf.roots["storage"] || ($protobuf.roots["storage"] = {});

export const quorate = $root.quorate = (() => {

    /**
     * Namespace quorate.
     * @exports quorate
     * @namespace
     */
    const quorate = {};

    quorate.storage = (function() {

        /**
         * Namespace storage.
         * @memberof quorate
         * @namespace
         */
        const storage = {};

        storage.BatchEntries = (function() {

            /**
             * Properties of a BatchEntries.
             * @typedef {Object} quorate.storage.BatchEntries.$Properties
             * @property {number|null} [format] BatchEntries format
             * @property {number|Long|null} [base] BatchEntries base
             * @property {Array.<quorate.storage.BatchEntry.$Properties>|null} [entries] BatchEntries entries
             * @property {number|Long|null} [keys] BatchEntries keys
             * @property {number|Long|null} [tokens] BatchEntries tokens
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a BatchEntries.
             * @memberof quorate.storage
             * @interface IBatchEntries
             * @augments quorate.storage.BatchEntries.$Properties
             * @deprecated Use quorate.storage.BatchEntries.$Properties instead.
             */

            /**
             * Shape of a BatchEntries.
             * @typedef {quorate.storage.BatchEntries.$Properties} quorate.storage.BatchEntries.$Shape
             */

            /**
             * Constructs a new BatchEntries.
             * @memberof quorate.storage
             * @classdesc Represents a BatchEntries.
             * @constructor
             * @param {quorate.storage.BatchEntries.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const BatchEntries = function (properties) {
                this.entries = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * BatchEntries format.
             * @member {number} format
             * @memberof quorate.storage.BatchEntries
             * @instance
             */
            BatchEntries.prototype.format = 0;

            /**
             * BatchEntries base.
             * @member {number|Long} base
             * @memberof quorate.storage.BatchEntries
             * @instance
             */
            BatchEntries.prototype.base = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * BatchEntries entries.
             * @member {Array.<quorate.storage.BatchEntry.$Properties>} entries
             * @memberof quorate.storage.BatchEntries
             * @instance
             */
            BatchEntries.prototype.entries = $util.emptyArray;

            /**
             * BatchEntries keys.
             * @member {number|Long|null|undefined} keys
             * @memberof quorate.storage.BatchEntries
             * @instance
             */
            BatchEntries.prototype.keys = null;

            /**
             * BatchEntries tokens.
             * @member {number|Long|null|undefined} tokens
             * @memberof quorate.storage.BatchEntries
             * @instance
             */
            BatchEntries.prototype.tokens = null;

            // OneOf field names bound to virtual getters and setters
            let $oneOfFields;

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(BatchEntries.prototype, "_keys", {
                get: $util.oneOfGetter($oneOfFields = ["keys"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(BatchEntries.prototype, "_tokens", {
                get: $util.oneOfGetter($oneOfFields = ["tokens"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            /**
             * Encodes the specified BatchEntries message. Does not implicitly {@link quorate.storage.BatchEntries.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.BatchEntries
             * @static
             * @param {quorate.storage.BatchEntries.$Properties} message BatchEntries message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            BatchEntries.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.format != null && $Object.hasOwnProperty.call(message, "format") && message.format !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.format);
                if (message.base != null && $Object.hasOwnProperty.call(message, "base") && (typeof message.base === "object" ? message.base.low || message.base.high : message.base !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.base);
                if (message.entries != null && message.entries.length)
                    for (let i = 0; i < message.entries.length; ++i)
                        $root.quorate.storage.BatchEntry.encode(message.entries[i], writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.keys != null && $Object.hasOwnProperty.call(message, "keys"))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.keys);
                if (message.tokens != null && $Object.hasOwnProperty.call(message, "tokens"))
                    writer.uint32(/* id 5, wireType 0 =*/40).uint64(message.tokens);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a BatchEntries message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.BatchEntries
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.BatchEntries & quorate.storage.BatchEntries.$Shape} BatchEntries
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            BatchEntries.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.BatchEntries();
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
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.base = value;
                            else
                                delete message.base;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if (!(message.entries && message.entries.length))
                                message.entries = [];
                            message.entries.push($root.quorate.storage.BatchEntry.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            message.keys = reader.uint64();
                            message._keys = "keys";
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            message.tokens = reader.uint64();
                            message._tokens = "tokens";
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

            return BatchEntries;
        })();

        storage.RequestSegment = (function() {

            /**
             * Properties of a RequestSegment.
             * @typedef {Object} quorate.storage.RequestSegment.$Properties
             * @property {number|null} [format] RequestSegment format
             * @property {number|null} [slot] RequestSegment slot
             * @property {number|Long|null} [after] RequestSegment after
             * @property {number|Long|null} [upTo] RequestSegment upTo
             * @property {Uint8Array|null} [records] RequestSegment records
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a RequestSegment.
             * @memberof quorate.storage
             * @interface IRequestSegment
             * @augments quorate.storage.RequestSegment.$Properties
             * @deprecated Use quorate.storage.RequestSegment.$Properties instead.
             */

            /**
             * Shape of a RequestSegment.
             * @typedef {quorate.storage.RequestSegment.$Properties} quorate.storage.RequestSegment.$Shape
             */

            /**
             * Constructs a new RequestSegment.
             * @memberof quorate.storage
             * @classdesc Represents a RequestSegment.
             * @constructor
             * @param {quorate.storage.RequestSegment.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const RequestSegment = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * RequestSegment format.
             * @member {number} format
             * @memberof quorate.storage.RequestSegment
             * @instance
             */
            RequestSegment.prototype.format = 0;

            /**
             * RequestSegment slot.
             * @member {number} slot
             * @memberof quorate.storage.RequestSegment
             * @instance
             */
            RequestSegment.prototype.slot = 0;

            /**
             * RequestSegment after.
             * @member {number|Long} after
             * @memberof quorate.storage.RequestSegment
             * @instance
             */
            RequestSegment.prototype.after = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RequestSegment upTo.
             * @member {number|Long} upTo
             * @memberof quorate.storage.RequestSegment
             * @instance
             */
            RequestSegment.prototype.upTo = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RequestSegment records.
             * @member {Uint8Array} records
             * @memberof quorate.storage.RequestSegment
             * @instance
             */
            RequestSegment.prototype.records = $util.newBuffer([]);

            /**
             * Encodes the specified RequestSegment message. Does not implicitly {@link quorate.storage.RequestSegment.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.RequestSegment
             * @static
             * @param {quorate.storage.RequestSegment.$Properties} message RequestSegment message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            RequestSegment.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.format != null && $Object.hasOwnProperty.call(message, "format") && message.format !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.format);
                if (message.slot != null && $Object.hasOwnProperty.call(message, "slot") && message.slot !== 0)
                    writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.slot);
                if (message.after != null && $Object.hasOwnProperty.call(message, "after") && (typeof message.after === "object" ? message.after.low || message.after.high : message.after !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.after);
                if (message.upTo != null && $Object.hasOwnProperty.call(message, "upTo") && (typeof message.upTo === "object" ? message.upTo.low || message.upTo.high : message.upTo !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.upTo);
                if (message.records != null && $Object.hasOwnProperty.call(message, "records") && message.records.length)
                    writer.uint32(/* id 5, wireType 2 =*/42).bytes(message.records);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a RequestSegment message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.RequestSegment
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.RequestSegment & quorate.storage.RequestSegment.$Shape} RequestSegment
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            RequestSegment.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.RequestSegment();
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
                                message.slot = value;
                            else
                                delete message.slot;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.after = value;
                            else
                                delete message.after;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.upTo = value;
                            else
                                delete message.upTo;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.records = value;
                            else
                                delete message.records;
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

            return RequestSegment;
        })();

        storage.BatchEntry = (function() {

            /**
             * Properties of a BatchEntry.
             * @typedef {Object} quorate.storage.BatchEntry.$Properties
             * @property {number|Long|null} [index] BatchEntry index
             * @property {Uint8Array|null} [requestId] BatchEntry requestId
             * @property {number|null} [result] BatchEntry result
             * @property {boolean|null} [wrote] BatchEntry wrote
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a BatchEntry.
             * @memberof quorate.storage
             * @interface IBatchEntry
             * @augments quorate.storage.BatchEntry.$Properties
             * @deprecated Use quorate.storage.BatchEntry.$Properties instead.
             */

            /**
             * Shape of a BatchEntry.
             * @typedef {quorate.storage.BatchEntry.$Properties} quorate.storage.BatchEntry.$Shape
             */

            /**
             * Constructs a new BatchEntry.
             * @memberof quorate.storage
             * @classdesc Represents a BatchEntry.
             * @constructor
             * @param {quorate.storage.BatchEntry.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const BatchEntry = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * BatchEntry index.
             * @member {number|Long} index
             * @memberof quorate.storage.BatchEntry
             * @instance
             */
            BatchEntry.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * BatchEntry requestId.
             * @member {Uint8Array} requestId
             * @memberof quorate.storage.BatchEntry
             * @instance
             */
            BatchEntry.prototype.requestId = $util.newBuffer([]);

            /**
             * BatchEntry result.
             * @member {number} result
             * @memberof quorate.storage.BatchEntry
             * @instance
             */
            BatchEntry.prototype.result = 0;

            /**
             * BatchEntry wrote.
             * @member {boolean} wrote
             * @memberof quorate.storage.BatchEntry
             * @instance
             */
            BatchEntry.prototype.wrote = false;

            /**
             * Encodes the specified BatchEntry message. Does not implicitly {@link quorate.storage.BatchEntry.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.BatchEntry
             * @static
             * @param {quorate.storage.BatchEntry.$Properties} message BatchEntry message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            BatchEntry.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.index);
                if (message.requestId != null && $Object.hasOwnProperty.call(message, "requestId") && message.requestId.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.requestId);
                if (message.result != null && $Object.hasOwnProperty.call(message, "result") && message.result !== 0)
                    writer.uint32(/* id 3, wireType 0 =*/24).uint32(message.result);
                if (message.wrote != null && $Object.hasOwnProperty.call(message, "wrote") && message.wrote !== false)
                    writer.uint32(/* id 4, wireType 0 =*/32).bool(message.wrote);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a BatchEntry message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.BatchEntry
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.BatchEntry & quorate.storage.BatchEntry.$Shape} BatchEntry
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            BatchEntry.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.BatchEntry();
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
                            if (value = reader.uint32())
                                message.result = value;
                            else
                                delete message.result;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.wrote = value;
                            else
                                delete message.wrote;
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

            return BatchEntry;
        })();

        storage.HistoryVersions = (function() {

            /**
             * Properties of a HistoryVersions.
             * @typedef {Object} quorate.storage.HistoryVersions.$Properties
             * @property {Array.<quorate.storage.HistoryVersion.$Properties>|null} [versions] HistoryVersions versions
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a HistoryVersions.
             * @memberof quorate.storage
             * @interface IHistoryVersions
             * @augments quorate.storage.HistoryVersions.$Properties
             * @deprecated Use quorate.storage.HistoryVersions.$Properties instead.
             */

            /**
             * Shape of a HistoryVersions.
             * @typedef {quorate.storage.HistoryVersions.$Properties} quorate.storage.HistoryVersions.$Shape
             */

            /**
             * Constructs a new HistoryVersions.
             * @memberof quorate.storage
             * @classdesc Represents a HistoryVersions.
             * @constructor
             * @param {quorate.storage.HistoryVersions.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const HistoryVersions = function (properties) {
                this.versions = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * HistoryVersions versions.
             * @member {Array.<quorate.storage.HistoryVersion.$Properties>} versions
             * @memberof quorate.storage.HistoryVersions
             * @instance
             */
            HistoryVersions.prototype.versions = $util.emptyArray;

            /**
             * Encodes the specified HistoryVersions message. Does not implicitly {@link quorate.storage.HistoryVersions.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.HistoryVersions
             * @static
             * @param {quorate.storage.HistoryVersions.$Properties} message HistoryVersions message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            HistoryVersions.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.versions != null && message.versions.length)
                    for (let i = 0; i < message.versions.length; ++i)
                        $root.quorate.storage.HistoryVersion.encode(message.versions[i], writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a HistoryVersions message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.HistoryVersions
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.HistoryVersions & quorate.storage.HistoryVersions.$Shape} HistoryVersions
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            HistoryVersions.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.HistoryVersions();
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
                            if (!(message.versions && message.versions.length))
                                message.versions = [];
                            message.versions.push($root.quorate.storage.HistoryVersion.decode(reader, reader.size(), $undefined, _depth + 1));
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

            return HistoryVersions;
        })();

        storage.HistoryVersion = (function() {

            /**
             * Properties of a HistoryVersion.
             * @typedef {Object} quorate.storage.HistoryVersion.$Properties
             * @property {number|Long|null} [rev] HistoryVersion rev
             * @property {number|Long|null} [sub] HistoryVersion sub
             * @property {boolean|null} [deleted] HistoryVersion deleted
             * @property {number|Long|null} [prevBack] HistoryVersion prevBack
             * @property {number|Long|null} [prevSub] HistoryVersion prevSub
             * @property {number|Long|null} [jumpBack] HistoryVersion jumpBack
             * @property {number|Long|null} [jumpSub] HistoryVersion jumpSub
             * @property {Uint8Array|null} [message] HistoryVersion message
             * @property {number|Long|null} [time] HistoryVersion time
             * @property {string|null} [user] HistoryVersion user
             * @property {string|null} [note] HistoryVersion note
             * @property {number|null} [cause] HistoryVersion cause
             * @property {number|Long|null} [restored] HistoryVersion restored
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a HistoryVersion.
             * @memberof quorate.storage
             * @interface IHistoryVersion
             * @augments quorate.storage.HistoryVersion.$Properties
             * @deprecated Use quorate.storage.HistoryVersion.$Properties instead.
             */

            /**
             * Shape of a HistoryVersion.
             * @typedef {quorate.storage.HistoryVersion.$Properties} quorate.storage.HistoryVersion.$Shape
             */

            /**
             * Constructs a new HistoryVersion.
             * @memberof quorate.storage
             * @classdesc Represents a HistoryVersion.
             * @constructor
             * @param {quorate.storage.HistoryVersion.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const HistoryVersion = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * HistoryVersion rev.
             * @member {number|Long} rev
             * @memberof quorate.storage.HistoryVersion
             * @instance
             */
            HistoryVersion.prototype.rev = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * HistoryVersion sub.
             * @member {number|Long} sub
             * @memberof quorate.storage.HistoryVersion
             * @instance
             */
            HistoryVersion.prototype.sub = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * HistoryVersion deleted.
             * @member {boolean} deleted
             * @memberof quorate.storage.HistoryVersion
             * @instance
             */
            HistoryVersion.prototype.deleted = false;

            /**
             * HistoryVersion prevBack.
             * @member {number|Long} prevBack
             * @memberof quorate.storage.HistoryVersion
             * @instance
             */
            HistoryVersion.prototype.prevBack = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * HistoryVersion prevSub.
             * @member {number|Long} prevSub
             * @memberof quorate.storage.HistoryVersion
             * @instance
             */
            HistoryVersion.prototype.prevSub = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * HistoryVersion jumpBack.
             * @member {number|Long} jumpBack
             * @memberof quorate.storage.HistoryVersion
             * @instance
             */
            HistoryVersion.prototype.jumpBack = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * HistoryVersion jumpSub.
             * @member {number|Long} jumpSub
             * @memberof quorate.storage.HistoryVersion
             * @instance
             */
            HistoryVersion.prototype.jumpSub = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * HistoryVersion message.
             * @member {Uint8Array} message
             * @memberof quorate.storage.HistoryVersion
             * @instance
             */
            HistoryVersion.prototype.message = $util.newBuffer([]);

            /**
             * HistoryVersion time.
             * @member {number|Long} time
             * @memberof quorate.storage.HistoryVersion
             * @instance
             */
            HistoryVersion.prototype.time = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * HistoryVersion user.
             * @member {string} user
             * @memberof quorate.storage.HistoryVersion
             * @instance
             */
            HistoryVersion.prototype.user = "";

            /**
             * HistoryVersion note.
             * @member {string} note
             * @memberof quorate.storage.HistoryVersion
             * @instance
             */
            HistoryVersion.prototype.note = "";

            /**
             * HistoryVersion cause.
             * @member {number} cause
             * @memberof quorate.storage.HistoryVersion
             * @instance
             */
            HistoryVersion.prototype.cause = 0;

            /**
             * HistoryVersion restored.
             * @member {number|Long} restored
             * @memberof quorate.storage.HistoryVersion
             * @instance
             */
            HistoryVersion.prototype.restored = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified HistoryVersion message. Does not implicitly {@link quorate.storage.HistoryVersion.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.HistoryVersion
             * @static
             * @param {quorate.storage.HistoryVersion.$Properties} message HistoryVersion message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            HistoryVersion.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.rev != null && $Object.hasOwnProperty.call(message, "rev") && (typeof message.rev === "object" ? message.rev.low || message.rev.high : message.rev !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.rev);
                if (message.sub != null && $Object.hasOwnProperty.call(message, "sub") && (typeof message.sub === "object" ? message.sub.low || message.sub.high : message.sub !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.sub);
                if (message.deleted != null && $Object.hasOwnProperty.call(message, "deleted") && message.deleted !== false)
                    writer.uint32(/* id 3, wireType 0 =*/24).bool(message.deleted);
                if (message.prevBack != null && $Object.hasOwnProperty.call(message, "prevBack") && (typeof message.prevBack === "object" ? message.prevBack.low || message.prevBack.high : message.prevBack !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.prevBack);
                if (message.prevSub != null && $Object.hasOwnProperty.call(message, "prevSub") && (typeof message.prevSub === "object" ? message.prevSub.low || message.prevSub.high : message.prevSub !== 0))
                    writer.uint32(/* id 5, wireType 0 =*/40).uint64(message.prevSub);
                if (message.jumpBack != null && $Object.hasOwnProperty.call(message, "jumpBack") && (typeof message.jumpBack === "object" ? message.jumpBack.low || message.jumpBack.high : message.jumpBack !== 0))
                    writer.uint32(/* id 6, wireType 0 =*/48).uint64(message.jumpBack);
                if (message.jumpSub != null && $Object.hasOwnProperty.call(message, "jumpSub") && (typeof message.jumpSub === "object" ? message.jumpSub.low || message.jumpSub.high : message.jumpSub !== 0))
                    writer.uint32(/* id 7, wireType 0 =*/56).uint64(message.jumpSub);
                if (message.message != null && $Object.hasOwnProperty.call(message, "message") && message.message.length)
                    writer.uint32(/* id 8, wireType 2 =*/66).bytes(message.message);
                if (message.time != null && $Object.hasOwnProperty.call(message, "time") && (typeof message.time === "object" ? message.time.low || message.time.high : message.time !== 0))
                    writer.uint32(/* id 9, wireType 0 =*/72).uint64(message.time);
                if (message.user != null && $Object.hasOwnProperty.call(message, "user") && message.user !== "")
                    writer.uint32(/* id 10, wireType 2 =*/82).string(message.user);
                if (message.note != null && $Object.hasOwnProperty.call(message, "note") && message.note !== "")
                    writer.uint32(/* id 11, wireType 2 =*/90).string(message.note);
                if (message.cause != null && $Object.hasOwnProperty.call(message, "cause") && message.cause !== 0)
                    writer.uint32(/* id 12, wireType 0 =*/96).uint32(message.cause);
                if (message.restored != null && $Object.hasOwnProperty.call(message, "restored") && (typeof message.restored === "object" ? message.restored.low || message.restored.high : message.restored !== 0))
                    writer.uint32(/* id 13, wireType 0 =*/104).uint64(message.restored);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a HistoryVersion message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.HistoryVersion
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.HistoryVersion & quorate.storage.HistoryVersion.$Shape} HistoryVersion
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            HistoryVersion.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.HistoryVersion();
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
                                message.rev = value;
                            else
                                delete message.rev;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.sub = value;
                            else
                                delete message.sub;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.deleted = value;
                            else
                                delete message.deleted;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.prevBack = value;
                            else
                                delete message.prevBack;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.prevSub = value;
                            else
                                delete message.prevSub;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.jumpBack = value;
                            else
                                delete message.jumpBack;
                            continue;
                        }
                    case 7: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.jumpSub = value;
                            else
                                delete message.jumpSub;
                            continue;
                        }
                    case 8: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.message = value;
                            else
                                delete message.message;
                            continue;
                        }
                    case 9: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.time = value;
                            else
                                delete message.time;
                            continue;
                        }
                    case 10: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.user = value;
                            else
                                delete message.user;
                            continue;
                        }
                    case 11: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.note = value;
                            else
                                delete message.note;
                            continue;
                        }
                    case 12: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.cause = value;
                            else
                                delete message.cause;
                            continue;
                        }
                    case 13: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.restored = value;
                            else
                                delete message.restored;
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

            return HistoryVersion;
        })();

        storage.OlderVersions = (function() {

            /**
             * Properties of an OlderVersions.
             * @typedef {Object} quorate.storage.OlderVersions.$Properties
             * @property {Array.<number|Long>|null} [positions] OlderVersions positions
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an OlderVersions.
             * @memberof quorate.storage
             * @interface IOlderVersions
             * @augments quorate.storage.OlderVersions.$Properties
             * @deprecated Use quorate.storage.OlderVersions.$Properties instead.
             */

            /**
             * Shape of an OlderVersions.
             * @typedef {quorate.storage.OlderVersions.$Properties} quorate.storage.OlderVersions.$Shape
             */

            /**
             * Constructs a new OlderVersions.
             * @memberof quorate.storage
             * @classdesc Represents an OlderVersions.
             * @constructor
             * @param {quorate.storage.OlderVersions.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const OlderVersions = function (properties) {
                this.positions = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * OlderVersions positions.
             * @member {Array.<number|Long>} positions
             * @memberof quorate.storage.OlderVersions
             * @instance
             */
            OlderVersions.prototype.positions = $util.emptyArray;

            /**
             * Encodes the specified OlderVersions message. Does not implicitly {@link quorate.storage.OlderVersions.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.OlderVersions
             * @static
             * @param {quorate.storage.OlderVersions.$Properties} message OlderVersions message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            OlderVersions.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.positions != null && message.positions.length)
                    writer.uint32(/* id 1, wireType 2 =*/10).uint64s(message.positions);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an OlderVersions message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.OlderVersions
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.OlderVersions & quorate.storage.OlderVersions.$Shape} OlderVersions
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            OlderVersions.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.OlderVersions();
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
                                if (!(message.positions && message.positions.length))
                                    message.positions = [];
                                reader.uint64s(message.positions);
                                continue;
                            }
                            if (wireType !== 0)
                                break;
                            if (!(message.positions && message.positions.length))
                                message.positions = [];
                            message.positions.push(reader.uint64());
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

            return OlderVersions;
        })();

        storage.RowKey = (function() {

            /**
             * Properties of a RowKey.
             * @typedef {Object} quorate.storage.RowKey.$Properties
             * @property {number|Long|null} [rev] RowKey rev
             * @property {number|Long|null} [part] RowKey part
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a RowKey.
             * @memberof quorate.storage
             * @interface IRowKey
             * @augments quorate.storage.RowKey.$Properties
             * @deprecated Use quorate.storage.RowKey.$Properties instead.
             */

            /**
             * Shape of a RowKey.
             * @typedef {quorate.storage.RowKey.$Properties} quorate.storage.RowKey.$Shape
             */

            /**
             * Constructs a new RowKey.
             * @memberof quorate.storage
             * @classdesc Represents a RowKey.
             * @constructor
             * @param {quorate.storage.RowKey.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const RowKey = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * RowKey rev.
             * @member {number|Long} rev
             * @memberof quorate.storage.RowKey
             * @instance
             */
            RowKey.prototype.rev = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RowKey part.
             * @member {number|Long} part
             * @memberof quorate.storage.RowKey
             * @instance
             */
            RowKey.prototype.part = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified RowKey message. Does not implicitly {@link quorate.storage.RowKey.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.RowKey
             * @static
             * @param {quorate.storage.RowKey.$Properties} message RowKey message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            RowKey.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.rev != null && $Object.hasOwnProperty.call(message, "rev") && (typeof message.rev === "object" ? message.rev.low || message.rev.high : message.rev !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.rev);
                if (message.part != null && $Object.hasOwnProperty.call(message, "part") && (typeof message.part === "object" ? message.part.low || message.part.high : message.part !== 0))
                    writer.uint32(/* id 5, wireType 0 =*/40).uint64(message.part);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a RowKey message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.RowKey
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.RowKey & quorate.storage.RowKey.$Shape} RowKey
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            RowKey.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.RowKey();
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
                                message.rev = value;
                            else
                                delete message.rev;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.part = value;
                            else
                                delete message.part;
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

            return RowKey;
        })();

        storage.Format = (function() {

            /**
             * Properties of a Format.
             * @typedef {Object} quorate.storage.Format.$Properties
             * @property {number|null} [version] Format version
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Format.
             * @memberof quorate.storage
             * @interface IFormat
             * @augments quorate.storage.Format.$Properties
             * @deprecated Use quorate.storage.Format.$Properties instead.
             */

            /**
             * Shape of a Format.
             * @typedef {quorate.storage.Format.$Properties} quorate.storage.Format.$Shape
             */

            /**
             * Constructs a new Format.
             * @memberof quorate.storage
             * @classdesc Represents a Format.
             * @constructor
             * @param {quorate.storage.Format.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Format = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Format version.
             * @member {number} version
             * @memberof quorate.storage.Format
             * @instance
             */
            Format.prototype.version = 0;

            /**
             * Encodes the specified Format message. Does not implicitly {@link quorate.storage.Format.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.Format
             * @static
             * @param {quorate.storage.Format.$Properties} message Format message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Format.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.version != null && $Object.hasOwnProperty.call(message, "version") && message.version !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.version);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Format message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.Format
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.Format & quorate.storage.Format.$Shape} Format
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Format.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.Format();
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

            return Format;
        })();

        storage.CompactState = (function() {

            /**
             * Properties of a CompactState.
             * @typedef {Object} quorate.storage.CompactState.$Properties
             * @property {number|null} [format] CompactState format
             * @property {number|Long|null} [compacted] CompactState compacted
             * @property {number|Long|null} [purged] CompactState purged
             * @property {number|Long|null} [target] CompactState target
             * @property {number|Long|null} [waiting] CompactState waiting
             * @property {number|Long|null} [waitingUntil] CompactState waitingUntil
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a CompactState.
             * @memberof quorate.storage
             * @interface ICompactState
             * @augments quorate.storage.CompactState.$Properties
             * @deprecated Use quorate.storage.CompactState.$Properties instead.
             */

            /**
             * Shape of a CompactState.
             * @typedef {quorate.storage.CompactState.$Properties} quorate.storage.CompactState.$Shape
             */

            /**
             * Constructs a new CompactState.
             * @memberof quorate.storage
             * @classdesc Represents a CompactState.
             * @constructor
             * @param {quorate.storage.CompactState.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const CompactState = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * CompactState format.
             * @member {number} format
             * @memberof quorate.storage.CompactState
             * @instance
             */
            CompactState.prototype.format = 0;

            /**
             * CompactState compacted.
             * @member {number|Long} compacted
             * @memberof quorate.storage.CompactState
             * @instance
             */
            CompactState.prototype.compacted = $util.Long ? $util.Long.fromBits(0,0,false) : 0;

            /**
             * CompactState purged.
             * @member {number|Long} purged
             * @memberof quorate.storage.CompactState
             * @instance
             */
            CompactState.prototype.purged = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * CompactState target.
             * @member {number|Long} target
             * @memberof quorate.storage.CompactState
             * @instance
             */
            CompactState.prototype.target = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * CompactState waiting.
             * @member {number|Long} waiting
             * @memberof quorate.storage.CompactState
             * @instance
             */
            CompactState.prototype.waiting = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * CompactState waitingUntil.
             * @member {number|Long} waitingUntil
             * @memberof quorate.storage.CompactState
             * @instance
             */
            CompactState.prototype.waitingUntil = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified CompactState message. Does not implicitly {@link quorate.storage.CompactState.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.CompactState
             * @static
             * @param {quorate.storage.CompactState.$Properties} message CompactState message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            CompactState.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.format != null && $Object.hasOwnProperty.call(message, "format") && message.format !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.format);
                if (message.compacted != null && $Object.hasOwnProperty.call(message, "compacted") && (typeof message.compacted === "object" ? message.compacted.low || message.compacted.high : message.compacted !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).sint64(message.compacted);
                if (message.purged != null && $Object.hasOwnProperty.call(message, "purged") && (typeof message.purged === "object" ? message.purged.low || message.purged.high : message.purged !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.purged);
                if (message.target != null && $Object.hasOwnProperty.call(message, "target") && (typeof message.target === "object" ? message.target.low || message.target.high : message.target !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.target);
                if (message.waiting != null && $Object.hasOwnProperty.call(message, "waiting") && (typeof message.waiting === "object" ? message.waiting.low || message.waiting.high : message.waiting !== 0))
                    writer.uint32(/* id 9, wireType 0 =*/72).uint64(message.waiting);
                if (message.waitingUntil != null && $Object.hasOwnProperty.call(message, "waitingUntil") && (typeof message.waitingUntil === "object" ? message.waitingUntil.low || message.waitingUntil.high : message.waitingUntil !== 0))
                    writer.uint32(/* id 10, wireType 0 =*/80).uint64(message.waitingUntil);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a CompactState message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.CompactState
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.CompactState & quorate.storage.CompactState.$Shape} CompactState
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            CompactState.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.CompactState();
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
                                message.purged = value;
                            else
                                delete message.purged;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.target = value;
                            else
                                delete message.target;
                            continue;
                        }
                    case 9: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.waiting = value;
                            else
                                delete message.waiting;
                            continue;
                        }
                    case 10: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.waitingUntil = value;
                            else
                                delete message.waitingUntil;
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

            return CompactState;
        })();

        storage.JobState = (function() {

            /**
             * Properties of a JobState.
             * @typedef {Object} quorate.storage.JobState.$Properties
             * @property {number|null} [format] JobState format
             * @property {number|Long|null} [index] JobState index
             * @property {number|Long|null} [revision] JobState revision
             * @property {number|null} [op] JobState op
             * @property {Uint8Array|null} [lastKey] JobState lastKey
             * @property {number|Long|null} [sub] JobState sub
             * @property {Array.<number|Long>|null} [changed] JobState changed
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a JobState.
             * @memberof quorate.storage
             * @interface IJobState
             * @augments quorate.storage.JobState.$Properties
             * @deprecated Use quorate.storage.JobState.$Properties instead.
             */

            /**
             * Shape of a JobState.
             * @typedef {quorate.storage.JobState.$Properties} quorate.storage.JobState.$Shape
             */

            /**
             * Constructs a new JobState.
             * @memberof quorate.storage
             * @classdesc Represents a JobState.
             * @constructor
             * @param {quorate.storage.JobState.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const JobState = function (properties) {
                this.changed = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * JobState format.
             * @member {number} format
             * @memberof quorate.storage.JobState
             * @instance
             */
            JobState.prototype.format = 0;

            /**
             * JobState index.
             * @member {number|Long} index
             * @memberof quorate.storage.JobState
             * @instance
             */
            JobState.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * JobState revision.
             * @member {number|Long} revision
             * @memberof quorate.storage.JobState
             * @instance
             */
            JobState.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * JobState op.
             * @member {number} op
             * @memberof quorate.storage.JobState
             * @instance
             */
            JobState.prototype.op = 0;

            /**
             * JobState lastKey.
             * @member {Uint8Array} lastKey
             * @memberof quorate.storage.JobState
             * @instance
             */
            JobState.prototype.lastKey = $util.newBuffer([]);

            /**
             * JobState sub.
             * @member {number|Long} sub
             * @memberof quorate.storage.JobState
             * @instance
             */
            JobState.prototype.sub = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * JobState changed.
             * @member {Array.<number|Long>} changed
             * @memberof quorate.storage.JobState
             * @instance
             */
            JobState.prototype.changed = $util.emptyArray;

            /**
             * Encodes the specified JobState message. Does not implicitly {@link quorate.storage.JobState.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.JobState
             * @static
             * @param {quorate.storage.JobState.$Properties} message JobState message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            JobState.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.format != null && $Object.hasOwnProperty.call(message, "format") && message.format !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.format);
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.index);
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.revision);
                if (message.op != null && $Object.hasOwnProperty.call(message, "op") && message.op !== 0)
                    writer.uint32(/* id 4, wireType 0 =*/32).uint32(message.op);
                if (message.lastKey != null && $Object.hasOwnProperty.call(message, "lastKey") && message.lastKey.length)
                    writer.uint32(/* id 5, wireType 2 =*/42).bytes(message.lastKey);
                if (message.sub != null && $Object.hasOwnProperty.call(message, "sub") && (typeof message.sub === "object" ? message.sub.low || message.sub.high : message.sub !== 0))
                    writer.uint32(/* id 6, wireType 0 =*/48).uint64(message.sub);
                if (message.changed != null && message.changed.length)
                    writer.uint32(/* id 8, wireType 2 =*/66).uint64s(message.changed);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a JobState message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.JobState
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.JobState & quorate.storage.JobState.$Shape} JobState
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            JobState.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.JobState();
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
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.index = value;
                            else
                                delete message.index;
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
                            if (value = reader.uint32())
                                message.op = value;
                            else
                                delete message.op;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.lastKey = value;
                            else
                                delete message.lastKey;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.sub = value;
                            else
                                delete message.sub;
                            continue;
                        }
                    case 8: {
                            if (wireType === 2) {
                                if (!(message.changed && message.changed.length))
                                    message.changed = [];
                                reader.uint64s(message.changed);
                                continue;
                            }
                            if (wireType !== 0)
                                break;
                            if (!(message.changed && message.changed.length))
                                message.changed = [];
                            message.changed.push(reader.uint64());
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

            return JobState;
        })();

        storage.SnapshotHeader = (function() {

            /**
             * Properties of a SnapshotHeader.
             * @typedef {Object} quorate.storage.SnapshotHeader.$Properties
             * @property {number|null} [format] SnapshotHeader format
             * @property {number|Long|null} [index] SnapshotHeader index
             * @property {number|Long|null} [revision] SnapshotHeader revision
             * @property {number|Long|null} [compacted] SnapshotHeader compacted
             * @property {number|Long|null} [fromRevision] SnapshotHeader fromRevision
             * @property {number|Long|null} [fromIndex] SnapshotHeader fromIndex
             * @property {boolean|null} [unpurged] SnapshotHeader unpurged
             * @property {boolean|null} [withKeys] SnapshotHeader withKeys
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a SnapshotHeader.
             * @memberof quorate.storage
             * @interface ISnapshotHeader
             * @augments quorate.storage.SnapshotHeader.$Properties
             * @deprecated Use quorate.storage.SnapshotHeader.$Properties instead.
             */

            /**
             * Shape of a SnapshotHeader.
             * @typedef {quorate.storage.SnapshotHeader.$Properties} quorate.storage.SnapshotHeader.$Shape
             */

            /**
             * Constructs a new SnapshotHeader.
             * @memberof quorate.storage
             * @classdesc Represents a SnapshotHeader.
             * @constructor
             * @param {quorate.storage.SnapshotHeader.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const SnapshotHeader = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * SnapshotHeader format.
             * @member {number} format
             * @memberof quorate.storage.SnapshotHeader
             * @instance
             */
            SnapshotHeader.prototype.format = 0;

            /**
             * SnapshotHeader index.
             * @member {number|Long} index
             * @memberof quorate.storage.SnapshotHeader
             * @instance
             */
            SnapshotHeader.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SnapshotHeader revision.
             * @member {number|Long} revision
             * @memberof quorate.storage.SnapshotHeader
             * @instance
             */
            SnapshotHeader.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SnapshotHeader compacted.
             * @member {number|Long} compacted
             * @memberof quorate.storage.SnapshotHeader
             * @instance
             */
            SnapshotHeader.prototype.compacted = $util.Long ? $util.Long.fromBits(0,0,false) : 0;

            /**
             * SnapshotHeader fromRevision.
             * @member {number|Long} fromRevision
             * @memberof quorate.storage.SnapshotHeader
             * @instance
             */
            SnapshotHeader.prototype.fromRevision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SnapshotHeader fromIndex.
             * @member {number|Long} fromIndex
             * @memberof quorate.storage.SnapshotHeader
             * @instance
             */
            SnapshotHeader.prototype.fromIndex = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SnapshotHeader unpurged.
             * @member {boolean} unpurged
             * @memberof quorate.storage.SnapshotHeader
             * @instance
             */
            SnapshotHeader.prototype.unpurged = false;

            /**
             * SnapshotHeader withKeys.
             * @member {boolean} withKeys
             * @memberof quorate.storage.SnapshotHeader
             * @instance
             */
            SnapshotHeader.prototype.withKeys = false;

            /**
             * Encodes the specified SnapshotHeader message. Does not implicitly {@link quorate.storage.SnapshotHeader.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.SnapshotHeader
             * @static
             * @param {quorate.storage.SnapshotHeader.$Properties} message SnapshotHeader message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            SnapshotHeader.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.format != null && $Object.hasOwnProperty.call(message, "format") && message.format !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.format);
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.index);
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.revision);
                if (message.compacted != null && $Object.hasOwnProperty.call(message, "compacted") && (typeof message.compacted === "object" ? message.compacted.low || message.compacted.high : message.compacted !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).sint64(message.compacted);
                if (message.fromRevision != null && $Object.hasOwnProperty.call(message, "fromRevision") && (typeof message.fromRevision === "object" ? message.fromRevision.low || message.fromRevision.high : message.fromRevision !== 0))
                    writer.uint32(/* id 5, wireType 0 =*/40).uint64(message.fromRevision);
                if (message.fromIndex != null && $Object.hasOwnProperty.call(message, "fromIndex") && (typeof message.fromIndex === "object" ? message.fromIndex.low || message.fromIndex.high : message.fromIndex !== 0))
                    writer.uint32(/* id 6, wireType 0 =*/48).uint64(message.fromIndex);
                if (message.unpurged != null && $Object.hasOwnProperty.call(message, "unpurged") && message.unpurged !== false)
                    writer.uint32(/* id 8, wireType 0 =*/64).bool(message.unpurged);
                if (message.withKeys != null && $Object.hasOwnProperty.call(message, "withKeys") && message.withKeys !== false)
                    writer.uint32(/* id 9, wireType 0 =*/72).bool(message.withKeys);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a SnapshotHeader message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.SnapshotHeader
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.SnapshotHeader & quorate.storage.SnapshotHeader.$Shape} SnapshotHeader
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            SnapshotHeader.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.SnapshotHeader();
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
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.index = value;
                            else
                                delete message.index;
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
                            if (typeof (value = reader.sint64()) === "object" ? value.low || value.high : value !== 0)
                                message.compacted = value;
                            else
                                delete message.compacted;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.fromRevision = value;
                            else
                                delete message.fromRevision;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.fromIndex = value;
                            else
                                delete message.fromIndex;
                            continue;
                        }
                    case 8: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.unpurged = value;
                            else
                                delete message.unpurged;
                            continue;
                        }
                    case 9: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.withKeys = value;
                            else
                                delete message.withKeys;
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

            return SnapshotHeader;
        })();

        storage.ImportState = (function() {

            /**
             * Properties of an ImportState.
             * @typedef {Object} quorate.storage.ImportState.$Properties
             * @property {number|null} [format] ImportState format
             * @property {Uint8Array|null} [id] ImportState id
             * @property {quorate.storage.SnapshotHeader.$Properties|null} [header] ImportState header
             * @property {boolean|null} [clearing] ImportState clearing
             * @property {Uint8Array|null} [cursor] ImportState cursor
             * @property {boolean|null} [aborting] ImportState aborting
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an ImportState.
             * @memberof quorate.storage
             * @interface IImportState
             * @augments quorate.storage.ImportState.$Properties
             * @deprecated Use quorate.storage.ImportState.$Properties instead.
             */

            /**
             * Shape of an ImportState.
             * @typedef {quorate.storage.ImportState.$Properties} quorate.storage.ImportState.$Shape
             */

            /**
             * Constructs a new ImportState.
             * @memberof quorate.storage
             * @classdesc Represents an ImportState.
             * @constructor
             * @param {quorate.storage.ImportState.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const ImportState = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * ImportState format.
             * @member {number} format
             * @memberof quorate.storage.ImportState
             * @instance
             */
            ImportState.prototype.format = 0;

            /**
             * ImportState id.
             * @member {Uint8Array} id
             * @memberof quorate.storage.ImportState
             * @instance
             */
            ImportState.prototype.id = $util.newBuffer([]);

            /**
             * ImportState header.
             * @member {quorate.storage.SnapshotHeader.$Properties|null|undefined} header
             * @memberof quorate.storage.ImportState
             * @instance
             */
            ImportState.prototype.header = null;

            /**
             * ImportState clearing.
             * @member {boolean} clearing
             * @memberof quorate.storage.ImportState
             * @instance
             */
            ImportState.prototype.clearing = false;

            /**
             * ImportState cursor.
             * @member {Uint8Array} cursor
             * @memberof quorate.storage.ImportState
             * @instance
             */
            ImportState.prototype.cursor = $util.newBuffer([]);

            /**
             * ImportState aborting.
             * @member {boolean} aborting
             * @memberof quorate.storage.ImportState
             * @instance
             */
            ImportState.prototype.aborting = false;

            /**
             * Encodes the specified ImportState message. Does not implicitly {@link quorate.storage.ImportState.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.ImportState
             * @static
             * @param {quorate.storage.ImportState.$Properties} message ImportState message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            ImportState.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.format != null && $Object.hasOwnProperty.call(message, "format") && message.format !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.format);
                if (message.id != null && $Object.hasOwnProperty.call(message, "id") && message.id.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.id);
                if (message.header != null && $Object.hasOwnProperty.call(message, "header"))
                    $root.quorate.storage.SnapshotHeader.encode(message.header, writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.clearing != null && $Object.hasOwnProperty.call(message, "clearing") && message.clearing !== false)
                    writer.uint32(/* id 4, wireType 0 =*/32).bool(message.clearing);
                if (message.cursor != null && $Object.hasOwnProperty.call(message, "cursor") && message.cursor.length)
                    writer.uint32(/* id 5, wireType 2 =*/42).bytes(message.cursor);
                if (message.aborting != null && $Object.hasOwnProperty.call(message, "aborting") && message.aborting !== false)
                    writer.uint32(/* id 6, wireType 0 =*/48).bool(message.aborting);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an ImportState message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.ImportState
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.ImportState & quorate.storage.ImportState.$Shape} ImportState
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            ImportState.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.ImportState();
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
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.id = value;
                            else
                                delete message.id;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            message.header = $root.quorate.storage.SnapshotHeader.decode(reader, reader.size(), $undefined, _depth + 1, message.header);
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
                                message.aborting = value;
                            else
                                delete message.aborting;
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

            return ImportState;
        })();

        storage.SnapshotChunk = (function() {

            /**
             * Properties of a SnapshotChunk.
             * @typedef {Object} quorate.storage.SnapshotChunk.$Properties
             * @property {number|null} [format] SnapshotChunk format
             * @property {Uint8Array|null} [cursor] SnapshotChunk cursor
             * @property {Uint8Array|null} [next] SnapshotChunk next
             * @property {Array.<quorate.storage.SnapshotRow.$Properties>|null} [rows] SnapshotChunk rows
             * @property {Array.<quorate.storage.SnapshotLease.$Properties>|null} [leases] SnapshotChunk leases
             * @property {Array.<quorate.storage.AuthRow.$Properties>|null} [auth] SnapshotChunk auth
             * @property {quorate.storage.SnapshotKeys.$Properties|null} [keys] SnapshotChunk keys
             * @property {quorate.storage.Format.$Properties|null} [storeFormat] SnapshotChunk storeFormat
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a SnapshotChunk.
             * @memberof quorate.storage
             * @interface ISnapshotChunk
             * @augments quorate.storage.SnapshotChunk.$Properties
             * @deprecated Use quorate.storage.SnapshotChunk.$Properties instead.
             */

            /**
             * Shape of a SnapshotChunk.
             * @typedef {quorate.storage.SnapshotChunk.$Properties} quorate.storage.SnapshotChunk.$Shape
             */

            /**
             * Constructs a new SnapshotChunk.
             * @memberof quorate.storage
             * @classdesc Represents a SnapshotChunk.
             * @constructor
             * @param {quorate.storage.SnapshotChunk.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const SnapshotChunk = function (properties) {
                this.rows = [];
                this.leases = [];
                this.auth = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * SnapshotChunk format.
             * @member {number} format
             * @memberof quorate.storage.SnapshotChunk
             * @instance
             */
            SnapshotChunk.prototype.format = 0;

            /**
             * SnapshotChunk cursor.
             * @member {Uint8Array} cursor
             * @memberof quorate.storage.SnapshotChunk
             * @instance
             */
            SnapshotChunk.prototype.cursor = $util.newBuffer([]);

            /**
             * SnapshotChunk next.
             * @member {Uint8Array} next
             * @memberof quorate.storage.SnapshotChunk
             * @instance
             */
            SnapshotChunk.prototype.next = $util.newBuffer([]);

            /**
             * SnapshotChunk rows.
             * @member {Array.<quorate.storage.SnapshotRow.$Properties>} rows
             * @memberof quorate.storage.SnapshotChunk
             * @instance
             */
            SnapshotChunk.prototype.rows = $util.emptyArray;

            /**
             * SnapshotChunk leases.
             * @member {Array.<quorate.storage.SnapshotLease.$Properties>} leases
             * @memberof quorate.storage.SnapshotChunk
             * @instance
             */
            SnapshotChunk.prototype.leases = $util.emptyArray;

            /**
             * SnapshotChunk auth.
             * @member {Array.<quorate.storage.AuthRow.$Properties>} auth
             * @memberof quorate.storage.SnapshotChunk
             * @instance
             */
            SnapshotChunk.prototype.auth = $util.emptyArray;

            /**
             * SnapshotChunk keys.
             * @member {quorate.storage.SnapshotKeys.$Properties|null|undefined} keys
             * @memberof quorate.storage.SnapshotChunk
             * @instance
             */
            SnapshotChunk.prototype.keys = null;

            /**
             * SnapshotChunk storeFormat.
             * @member {quorate.storage.Format.$Properties|null|undefined} storeFormat
             * @memberof quorate.storage.SnapshotChunk
             * @instance
             */
            SnapshotChunk.prototype.storeFormat = null;

            /**
             * Encodes the specified SnapshotChunk message. Does not implicitly {@link quorate.storage.SnapshotChunk.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.SnapshotChunk
             * @static
             * @param {quorate.storage.SnapshotChunk.$Properties} message SnapshotChunk message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            SnapshotChunk.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.format != null && $Object.hasOwnProperty.call(message, "format") && message.format !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.format);
                if (message.cursor != null && $Object.hasOwnProperty.call(message, "cursor") && message.cursor.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.cursor);
                if (message.next != null && $Object.hasOwnProperty.call(message, "next") && message.next.length)
                    writer.uint32(/* id 3, wireType 2 =*/26).bytes(message.next);
                if (message.rows != null && message.rows.length)
                    for (let i = 0; i < message.rows.length; ++i)
                        $root.quorate.storage.SnapshotRow.encode(message.rows[i], writer.uint32(/* id 4, wireType 2 =*/34).fork(), _depth + 1).ldelim();
                if (message.leases != null && message.leases.length)
                    for (let i = 0; i < message.leases.length; ++i)
                        $root.quorate.storage.SnapshotLease.encode(message.leases[i], writer.uint32(/* id 6, wireType 2 =*/50).fork(), _depth + 1).ldelim();
                if (message.auth != null && message.auth.length)
                    for (let i = 0; i < message.auth.length; ++i)
                        $root.quorate.storage.AuthRow.encode(message.auth[i], writer.uint32(/* id 20, wireType 2 =*/162).fork(), _depth + 1).ldelim();
                if (message.keys != null && $Object.hasOwnProperty.call(message, "keys"))
                    $root.quorate.storage.SnapshotKeys.encode(message.keys, writer.uint32(/* id 21, wireType 2 =*/170).fork(), _depth + 1).ldelim();
                if (message.storeFormat != null && $Object.hasOwnProperty.call(message, "storeFormat"))
                    $root.quorate.storage.Format.encode(message.storeFormat, writer.uint32(/* id 170, wireType 2 =*/1362).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a SnapshotChunk message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.SnapshotChunk
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.SnapshotChunk & quorate.storage.SnapshotChunk.$Shape} SnapshotChunk
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            SnapshotChunk.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.SnapshotChunk();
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
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.cursor = value;
                            else
                                delete message.cursor;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.next = value;
                            else
                                delete message.next;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if (!(message.rows && message.rows.length))
                                message.rows = [];
                            message.rows.push($root.quorate.storage.SnapshotRow.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 6: {
                            if (wireType !== 2)
                                break;
                            if (!(message.leases && message.leases.length))
                                message.leases = [];
                            message.leases.push($root.quorate.storage.SnapshotLease.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 20: {
                            if (wireType !== 2)
                                break;
                            if (!(message.auth && message.auth.length))
                                message.auth = [];
                            message.auth.push($root.quorate.storage.AuthRow.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 21: {
                            if (wireType !== 2)
                                break;
                            message.keys = $root.quorate.storage.SnapshotKeys.decode(reader, reader.size(), $undefined, _depth + 1, message.keys);
                            continue;
                        }
                    case 170: {
                            if (wireType !== 2)
                                break;
                            message.storeFormat = $root.quorate.storage.Format.decode(reader, reader.size(), $undefined, _depth + 1, message.storeFormat);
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

            return SnapshotChunk;
        })();

        storage.SnapshotKeys = (function() {

            /**
             * Properties of a SnapshotKeys.
             * @typedef {Object} quorate.storage.SnapshotKeys.$Properties
             * @property {Uint8Array|null} [versions] SnapshotKeys versions
             * @property {Array.<number>|null} [sizes] SnapshotKeys sizes
             * @property {Array.<quorate.storage.OlderVersions.$Properties>|null} [older] SnapshotKeys older
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a SnapshotKeys.
             * @memberof quorate.storage
             * @interface ISnapshotKeys
             * @augments quorate.storage.SnapshotKeys.$Properties
             * @deprecated Use quorate.storage.SnapshotKeys.$Properties instead.
             */

            /**
             * Shape of a SnapshotKeys.
             * @typedef {quorate.storage.SnapshotKeys.$Properties} quorate.storage.SnapshotKeys.$Shape
             */

            /**
             * Constructs a new SnapshotKeys.
             * @memberof quorate.storage
             * @classdesc Represents a SnapshotKeys.
             * @constructor
             * @param {quorate.storage.SnapshotKeys.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const SnapshotKeys = function (properties) {
                this.sizes = [];
                this.older = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * SnapshotKeys versions.
             * @member {Uint8Array} versions
             * @memberof quorate.storage.SnapshotKeys
             * @instance
             */
            SnapshotKeys.prototype.versions = $util.newBuffer([]);

            /**
             * SnapshotKeys sizes.
             * @member {Array.<number>} sizes
             * @memberof quorate.storage.SnapshotKeys
             * @instance
             */
            SnapshotKeys.prototype.sizes = $util.emptyArray;

            /**
             * SnapshotKeys older.
             * @member {Array.<quorate.storage.OlderVersions.$Properties>} older
             * @memberof quorate.storage.SnapshotKeys
             * @instance
             */
            SnapshotKeys.prototype.older = $util.emptyArray;

            /**
             * Encodes the specified SnapshotKeys message. Does not implicitly {@link quorate.storage.SnapshotKeys.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.SnapshotKeys
             * @static
             * @param {quorate.storage.SnapshotKeys.$Properties} message SnapshotKeys message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            SnapshotKeys.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.versions != null && $Object.hasOwnProperty.call(message, "versions") && message.versions.length)
                    writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.versions);
                if (message.sizes != null && message.sizes.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).uint32s(message.sizes);
                if (message.older != null && message.older.length)
                    for (let i = 0; i < message.older.length; ++i)
                        $root.quorate.storage.OlderVersions.encode(message.older[i], writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a SnapshotKeys message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.SnapshotKeys
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.SnapshotKeys & quorate.storage.SnapshotKeys.$Shape} SnapshotKeys
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            SnapshotKeys.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.SnapshotKeys();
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
                                message.versions = value;
                            else
                                delete message.versions;
                            continue;
                        }
                    case 2: {
                            if (wireType === 2) {
                                if (!(message.sizes && message.sizes.length))
                                    message.sizes = [];
                                reader.uint32s(message.sizes);
                                continue;
                            }
                            if (wireType !== 0)
                                break;
                            if (!(message.sizes && message.sizes.length))
                                message.sizes = [];
                            message.sizes.push(reader.uint32());
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if (!(message.older && message.older.length))
                                message.older = [];
                            message.older.push($root.quorate.storage.OlderVersions.decode(reader, reader.size(), $undefined, _depth + 1));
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

            return SnapshotKeys;
        })();

        storage.SnapshotRow = (function() {

            /**
             * Properties of a SnapshotRow.
             * @typedef {Object} quorate.storage.SnapshotRow.$Properties
             * @property {number|Long|null} [rev] SnapshotRow rev
             * @property {number|Long|null} [idx] SnapshotRow idx
             * @property {Uint8Array|null} [entries] SnapshotRow entries
             * @property {Uint8Array|null} [versions] SnapshotRow versions
             * @property {number|Long|null} [sub] SnapshotRow sub
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a SnapshotRow.
             * @memberof quorate.storage
             * @interface ISnapshotRow
             * @augments quorate.storage.SnapshotRow.$Properties
             * @deprecated Use quorate.storage.SnapshotRow.$Properties instead.
             */

            /**
             * Shape of a SnapshotRow.
             * @typedef {quorate.storage.SnapshotRow.$Properties} quorate.storage.SnapshotRow.$Shape
             */

            /**
             * Constructs a new SnapshotRow.
             * @memberof quorate.storage
             * @classdesc Represents a SnapshotRow.
             * @constructor
             * @param {quorate.storage.SnapshotRow.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const SnapshotRow = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * SnapshotRow rev.
             * @member {number|Long} rev
             * @memberof quorate.storage.SnapshotRow
             * @instance
             */
            SnapshotRow.prototype.rev = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SnapshotRow idx.
             * @member {number|Long} idx
             * @memberof quorate.storage.SnapshotRow
             * @instance
             */
            SnapshotRow.prototype.idx = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SnapshotRow entries.
             * @member {Uint8Array} entries
             * @memberof quorate.storage.SnapshotRow
             * @instance
             */
            SnapshotRow.prototype.entries = $util.newBuffer([]);

            /**
             * SnapshotRow versions.
             * @member {Uint8Array} versions
             * @memberof quorate.storage.SnapshotRow
             * @instance
             */
            SnapshotRow.prototype.versions = $util.newBuffer([]);

            /**
             * SnapshotRow sub.
             * @member {number|Long} sub
             * @memberof quorate.storage.SnapshotRow
             * @instance
             */
            SnapshotRow.prototype.sub = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified SnapshotRow message. Does not implicitly {@link quorate.storage.SnapshotRow.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.SnapshotRow
             * @static
             * @param {quorate.storage.SnapshotRow.$Properties} message SnapshotRow message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            SnapshotRow.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.entries != null && $Object.hasOwnProperty.call(message, "entries") && message.entries.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.entries);
                if (message.versions != null && $Object.hasOwnProperty.call(message, "versions") && message.versions.length)
                    writer.uint32(/* id 4, wireType 2 =*/34).bytes(message.versions);
                if (message.rev != null && $Object.hasOwnProperty.call(message, "rev") && (typeof message.rev === "object" ? message.rev.low || message.rev.high : message.rev !== 0))
                    writer.uint32(/* id 5, wireType 0 =*/40).uint64(message.rev);
                if (message.idx != null && $Object.hasOwnProperty.call(message, "idx") && (typeof message.idx === "object" ? message.idx.low || message.idx.high : message.idx !== 0))
                    writer.uint32(/* id 6, wireType 0 =*/48).uint64(message.idx);
                if (message.sub != null && $Object.hasOwnProperty.call(message, "sub") && (typeof message.sub === "object" ? message.sub.low || message.sub.high : message.sub !== 0))
                    writer.uint32(/* id 7, wireType 0 =*/56).uint64(message.sub);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a SnapshotRow message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.SnapshotRow
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.SnapshotRow & quorate.storage.SnapshotRow.$Shape} SnapshotRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            SnapshotRow.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.SnapshotRow();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.rev = value;
                            else
                                delete message.rev;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.idx = value;
                            else
                                delete message.idx;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.entries = value;
                            else
                                delete message.entries;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.versions = value;
                            else
                                delete message.versions;
                            continue;
                        }
                    case 7: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.sub = value;
                            else
                                delete message.sub;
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

            return SnapshotRow;
        })();

        storage.LeaseSweep = (function() {

            /**
             * Properties of a LeaseSweep.
             * @typedef {Object} quorate.storage.LeaseSweep.$Properties
             * @property {number|Long|null} [time] LeaseSweep time
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a LeaseSweep.
             * @memberof quorate.storage
             * @interface ILeaseSweep
             * @augments quorate.storage.LeaseSweep.$Properties
             * @deprecated Use quorate.storage.LeaseSweep.$Properties instead.
             */

            /**
             * Shape of a LeaseSweep.
             * @typedef {quorate.storage.LeaseSweep.$Properties} quorate.storage.LeaseSweep.$Shape
             */

            /**
             * Constructs a new LeaseSweep.
             * @memberof quorate.storage
             * @classdesc Represents a LeaseSweep.
             * @constructor
             * @param {quorate.storage.LeaseSweep.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const LeaseSweep = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * LeaseSweep time.
             * @member {number|Long} time
             * @memberof quorate.storage.LeaseSweep
             * @instance
             */
            LeaseSweep.prototype.time = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified LeaseSweep message. Does not implicitly {@link quorate.storage.LeaseSweep.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.LeaseSweep
             * @static
             * @param {quorate.storage.LeaseSweep.$Properties} message LeaseSweep message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            LeaseSweep.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.time != null && $Object.hasOwnProperty.call(message, "time") && (typeof message.time === "object" ? message.time.low || message.time.high : message.time !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.time);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a LeaseSweep message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.LeaseSweep
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.LeaseSweep & quorate.storage.LeaseSweep.$Shape} LeaseSweep
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            LeaseSweep.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.LeaseSweep();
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

            return LeaseSweep;
        })();

        storage.SnapshotLease = (function() {

            /**
             * Properties of a SnapshotLease.
             * @typedef {Object} quorate.storage.SnapshotLease.$Properties
             * @property {Uint8Array|null} [id] SnapshotLease id
             * @property {number|Long|null} [ttl] SnapshotLease ttl
             * @property {number|Long|null} [index] SnapshotLease index
             * @property {number|Long|null} [due] SnapshotLease due
             * @property {boolean|null} [fixed] SnapshotLease fixed
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a SnapshotLease.
             * @memberof quorate.storage
             * @interface ISnapshotLease
             * @augments quorate.storage.SnapshotLease.$Properties
             * @deprecated Use quorate.storage.SnapshotLease.$Properties instead.
             */

            /**
             * Shape of a SnapshotLease.
             * @typedef {quorate.storage.SnapshotLease.$Properties} quorate.storage.SnapshotLease.$Shape
             */

            /**
             * Constructs a new SnapshotLease.
             * @memberof quorate.storage
             * @classdesc Represents a SnapshotLease.
             * @constructor
             * @param {quorate.storage.SnapshotLease.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const SnapshotLease = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * SnapshotLease id.
             * @member {Uint8Array} id
             * @memberof quorate.storage.SnapshotLease
             * @instance
             */
            SnapshotLease.prototype.id = $util.newBuffer([]);

            /**
             * SnapshotLease ttl.
             * @member {number|Long} ttl
             * @memberof quorate.storage.SnapshotLease
             * @instance
             */
            SnapshotLease.prototype.ttl = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SnapshotLease index.
             * @member {number|Long} index
             * @memberof quorate.storage.SnapshotLease
             * @instance
             */
            SnapshotLease.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SnapshotLease due.
             * @member {number|Long} due
             * @memberof quorate.storage.SnapshotLease
             * @instance
             */
            SnapshotLease.prototype.due = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * SnapshotLease fixed.
             * @member {boolean} fixed
             * @memberof quorate.storage.SnapshotLease
             * @instance
             */
            SnapshotLease.prototype.fixed = false;

            /**
             * Encodes the specified SnapshotLease message. Does not implicitly {@link quorate.storage.SnapshotLease.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.SnapshotLease
             * @static
             * @param {quorate.storage.SnapshotLease.$Properties} message SnapshotLease message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            SnapshotLease.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.id != null && $Object.hasOwnProperty.call(message, "id") && message.id.length)
                    writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.id);
                if (message.ttl != null && $Object.hasOwnProperty.call(message, "ttl") && (typeof message.ttl === "object" ? message.ttl.low || message.ttl.high : message.ttl !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.ttl);
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.index);
                if (message.due != null && $Object.hasOwnProperty.call(message, "due") && (typeof message.due === "object" ? message.due.low || message.due.high : message.due !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.due);
                if (message.fixed != null && $Object.hasOwnProperty.call(message, "fixed") && message.fixed !== false)
                    writer.uint32(/* id 5, wireType 0 =*/40).bool(message.fixed);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a SnapshotLease message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.SnapshotLease
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.SnapshotLease & quorate.storage.SnapshotLease.$Shape} SnapshotLease
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            SnapshotLease.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.SnapshotLease();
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
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.ttl = value;
                            else
                                delete message.ttl;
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
                                message.due = value;
                            else
                                delete message.due;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.fixed = value;
                            else
                                delete message.fixed;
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

            return SnapshotLease;
        })();

        storage.ExportCursor = (function() {

            /**
             * Properties of an ExportCursor.
             * @typedef {Object} quorate.storage.ExportCursor.$Properties
             * @property {quorate.storage.RowKey.$Properties|null} [row] ExportCursor row
             * @property {number|Long|null} [rev] ExportCursor rev
             * @property {number|Long|null} [sub] ExportCursor sub
             * @property {number|Long|null} [index] ExportCursor index
             * @property {Uint8Array|null} [lease] ExportCursor lease
             * @property {number|Long|null} [auth] ExportCursor auth
             * @property {number|null} [stage] ExportCursor stage
             * @property {Uint8Array|null} [key] ExportCursor key
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an ExportCursor.
             * @memberof quorate.storage
             * @interface IExportCursor
             * @augments quorate.storage.ExportCursor.$Properties
             * @deprecated Use quorate.storage.ExportCursor.$Properties instead.
             */

            /**
             * Shape of an ExportCursor.
             * @typedef {quorate.storage.ExportCursor.$Properties} quorate.storage.ExportCursor.$Shape
             */

            /**
             * Constructs a new ExportCursor.
             * @memberof quorate.storage
             * @classdesc Represents an ExportCursor.
             * @constructor
             * @param {quorate.storage.ExportCursor.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const ExportCursor = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * ExportCursor row.
             * @member {quorate.storage.RowKey.$Properties|null|undefined} row
             * @memberof quorate.storage.ExportCursor
             * @instance
             */
            ExportCursor.prototype.row = null;

            /**
             * ExportCursor rev.
             * @member {number|Long} rev
             * @memberof quorate.storage.ExportCursor
             * @instance
             */
            ExportCursor.prototype.rev = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * ExportCursor sub.
             * @member {number|Long} sub
             * @memberof quorate.storage.ExportCursor
             * @instance
             */
            ExportCursor.prototype.sub = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * ExportCursor index.
             * @member {number|Long} index
             * @memberof quorate.storage.ExportCursor
             * @instance
             */
            ExportCursor.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * ExportCursor lease.
             * @member {Uint8Array} lease
             * @memberof quorate.storage.ExportCursor
             * @instance
             */
            ExportCursor.prototype.lease = $util.newBuffer([]);

            /**
             * ExportCursor auth.
             * @member {number|Long} auth
             * @memberof quorate.storage.ExportCursor
             * @instance
             */
            ExportCursor.prototype.auth = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * ExportCursor stage.
             * @member {number} stage
             * @memberof quorate.storage.ExportCursor
             * @instance
             */
            ExportCursor.prototype.stage = 0;

            /**
             * ExportCursor key.
             * @member {Uint8Array} key
             * @memberof quorate.storage.ExportCursor
             * @instance
             */
            ExportCursor.prototype.key = $util.newBuffer([]);

            /**
             * Encodes the specified ExportCursor message. Does not implicitly {@link quorate.storage.ExportCursor.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.ExportCursor
             * @static
             * @param {quorate.storage.ExportCursor.$Properties} message ExportCursor message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            ExportCursor.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.row != null && $Object.hasOwnProperty.call(message, "row"))
                    $root.quorate.storage.RowKey.encode(message.row, writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                if (message.rev != null && $Object.hasOwnProperty.call(message, "rev") && (typeof message.rev === "object" ? message.rev.low || message.rev.high : message.rev !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.rev);
                if (message.sub != null && $Object.hasOwnProperty.call(message, "sub") && (typeof message.sub === "object" ? message.sub.low || message.sub.high : message.sub !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.sub);
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.index);
                if (message.lease != null && $Object.hasOwnProperty.call(message, "lease") && message.lease.length)
                    writer.uint32(/* id 5, wireType 2 =*/42).bytes(message.lease);
                if (message.auth != null && $Object.hasOwnProperty.call(message, "auth") && (typeof message.auth === "object" ? message.auth.low || message.auth.high : message.auth !== 0))
                    writer.uint32(/* id 21, wireType 0 =*/168).uint64(message.auth);
                if (message.stage != null && $Object.hasOwnProperty.call(message, "stage") && message.stage !== 0)
                    writer.uint32(/* id 22, wireType 0 =*/176).uint32(message.stage);
                if (message.key != null && $Object.hasOwnProperty.call(message, "key") && message.key.length)
                    writer.uint32(/* id 23, wireType 2 =*/186).bytes(message.key);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an ExportCursor message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.ExportCursor
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.ExportCursor & quorate.storage.ExportCursor.$Shape} ExportCursor
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            ExportCursor.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.ExportCursor();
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
                            message.row = $root.quorate.storage.RowKey.decode(reader, reader.size(), $undefined, _depth + 1, message.row);
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.rev = value;
                            else
                                delete message.rev;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.sub = value;
                            else
                                delete message.sub;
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
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.lease = value;
                            else
                                delete message.lease;
                            continue;
                        }
                    case 21: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.auth = value;
                            else
                                delete message.auth;
                            continue;
                        }
                    case 22: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.stage = value;
                            else
                                delete message.stage;
                            continue;
                        }
                    case 23: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.key = value;
                            else
                                delete message.key;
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

            return ExportCursor;
        })();

        storage.BackupChunk = (function() {

            /**
             * Properties of a BackupChunk.
             * @typedef {Object} quorate.storage.BackupChunk.$Properties
             * @property {number|null} [format] BackupChunk format
             * @property {Array.<Uint8Array>|null} [versions] BackupChunk versions
             * @property {Array.<number>|null} [sizes] BackupChunk sizes
             * @property {Array.<quorate.storage.SnapshotLease.$Properties>|null} [leases] BackupChunk leases
             * @property {Array.<quorate.storage.AuthRow.$Properties>|null} [auth] BackupChunk auth
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a BackupChunk.
             * @memberof quorate.storage
             * @interface IBackupChunk
             * @augments quorate.storage.BackupChunk.$Properties
             * @deprecated Use quorate.storage.BackupChunk.$Properties instead.
             */

            /**
             * Shape of a BackupChunk.
             * @typedef {quorate.storage.BackupChunk.$Properties} quorate.storage.BackupChunk.$Shape
             */

            /**
             * Constructs a new BackupChunk.
             * @memberof quorate.storage
             * @classdesc Represents a BackupChunk.
             * @constructor
             * @param {quorate.storage.BackupChunk.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const BackupChunk = function (properties) {
                this.versions = [];
                this.sizes = [];
                this.leases = [];
                this.auth = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * BackupChunk format.
             * @member {number} format
             * @memberof quorate.storage.BackupChunk
             * @instance
             */
            BackupChunk.prototype.format = 0;

            /**
             * BackupChunk versions.
             * @member {Array.<Uint8Array>} versions
             * @memberof quorate.storage.BackupChunk
             * @instance
             */
            BackupChunk.prototype.versions = $util.emptyArray;

            /**
             * BackupChunk sizes.
             * @member {Array.<number>} sizes
             * @memberof quorate.storage.BackupChunk
             * @instance
             */
            BackupChunk.prototype.sizes = $util.emptyArray;

            /**
             * BackupChunk leases.
             * @member {Array.<quorate.storage.SnapshotLease.$Properties>} leases
             * @memberof quorate.storage.BackupChunk
             * @instance
             */
            BackupChunk.prototype.leases = $util.emptyArray;

            /**
             * BackupChunk auth.
             * @member {Array.<quorate.storage.AuthRow.$Properties>} auth
             * @memberof quorate.storage.BackupChunk
             * @instance
             */
            BackupChunk.prototype.auth = $util.emptyArray;

            /**
             * Encodes the specified BackupChunk message. Does not implicitly {@link quorate.storage.BackupChunk.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.BackupChunk
             * @static
             * @param {quorate.storage.BackupChunk.$Properties} message BackupChunk message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            BackupChunk.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.format != null && $Object.hasOwnProperty.call(message, "format") && message.format !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.format);
                if (message.sizes != null && message.sizes.length)
                    writer.uint32(/* id 3, wireType 2 =*/26).uint32s(message.sizes);
                if (message.leases != null && message.leases.length)
                    for (let i = 0; i < message.leases.length; ++i)
                        $root.quorate.storage.SnapshotLease.encode(message.leases[i], writer.uint32(/* id 4, wireType 2 =*/34).fork(), _depth + 1).ldelim();
                if (message.auth != null && message.auth.length)
                    for (let i = 0; i < message.auth.length; ++i)
                        $root.quorate.storage.AuthRow.encode(message.auth[i], writer.uint32(/* id 5, wireType 2 =*/42).fork(), _depth + 1).ldelim();
                if (message.versions != null && message.versions.length)
                    for (let i = 0; i < message.versions.length; ++i)
                        writer.uint32(/* id 6, wireType 2 =*/50).bytes(message.versions[i]);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a BackupChunk message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.BackupChunk
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.BackupChunk & quorate.storage.BackupChunk.$Shape} BackupChunk
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            BackupChunk.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.BackupChunk();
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
                    case 6: {
                            if (wireType !== 2)
                                break;
                            if (!(message.versions && message.versions.length))
                                message.versions = [];
                            message.versions.push(reader.bytes());
                            continue;
                        }
                    case 3: {
                            if (wireType === 2) {
                                if (!(message.sizes && message.sizes.length))
                                    message.sizes = [];
                                reader.uint32s(message.sizes);
                                continue;
                            }
                            if (wireType !== 0)
                                break;
                            if (!(message.sizes && message.sizes.length))
                                message.sizes = [];
                            message.sizes.push(reader.uint32());
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if (!(message.leases && message.leases.length))
                                message.leases = [];
                            message.leases.push($root.quorate.storage.SnapshotLease.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            if (!(message.auth && message.auth.length))
                                message.auth = [];
                            message.auth.push($root.quorate.storage.AuthRow.decode(reader, reader.size(), $undefined, _depth + 1));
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

            return BackupChunk;
        })();

        storage.BackupCursor = (function() {

            /**
             * Properties of a BackupCursor.
             * @typedef {Object} quorate.storage.BackupCursor.$Properties
             * @property {Uint8Array|null} [id] BackupCursor id
             * @property {number|Long|null} [index] BackupCursor index
             * @property {number|Long|null} [revision] BackupCursor revision
             * @property {number|Long|null} [compacted] BackupCursor compacted
             * @property {number|null} [stage] BackupCursor stage
             * @property {number|Long|null} [main] BackupCursor main
             * @property {number|Long|null} [sub] BackupCursor sub
             * @property {Uint8Array|null} [lease] BackupCursor lease
             * @property {number|Long|null} [auth] BackupCursor auth
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a BackupCursor.
             * @memberof quorate.storage
             * @interface IBackupCursor
             * @augments quorate.storage.BackupCursor.$Properties
             * @deprecated Use quorate.storage.BackupCursor.$Properties instead.
             */

            /**
             * Shape of a BackupCursor.
             * @typedef {quorate.storage.BackupCursor.$Properties} quorate.storage.BackupCursor.$Shape
             */

            /**
             * Constructs a new BackupCursor.
             * @memberof quorate.storage
             * @classdesc Represents a BackupCursor.
             * @constructor
             * @param {quorate.storage.BackupCursor.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const BackupCursor = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * BackupCursor id.
             * @member {Uint8Array} id
             * @memberof quorate.storage.BackupCursor
             * @instance
             */
            BackupCursor.prototype.id = $util.newBuffer([]);

            /**
             * BackupCursor index.
             * @member {number|Long} index
             * @memberof quorate.storage.BackupCursor
             * @instance
             */
            BackupCursor.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * BackupCursor revision.
             * @member {number|Long} revision
             * @memberof quorate.storage.BackupCursor
             * @instance
             */
            BackupCursor.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * BackupCursor compacted.
             * @member {number|Long} compacted
             * @memberof quorate.storage.BackupCursor
             * @instance
             */
            BackupCursor.prototype.compacted = $util.Long ? $util.Long.fromBits(0,0,false) : 0;

            /**
             * BackupCursor stage.
             * @member {number} stage
             * @memberof quorate.storage.BackupCursor
             * @instance
             */
            BackupCursor.prototype.stage = 0;

            /**
             * BackupCursor main.
             * @member {number|Long} main
             * @memberof quorate.storage.BackupCursor
             * @instance
             */
            BackupCursor.prototype.main = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * BackupCursor sub.
             * @member {number|Long} sub
             * @memberof quorate.storage.BackupCursor
             * @instance
             */
            BackupCursor.prototype.sub = $util.Long ? $util.Long.fromBits(0,0,false) : 0;

            /**
             * BackupCursor lease.
             * @member {Uint8Array} lease
             * @memberof quorate.storage.BackupCursor
             * @instance
             */
            BackupCursor.prototype.lease = $util.newBuffer([]);

            /**
             * BackupCursor auth.
             * @member {number|Long} auth
             * @memberof quorate.storage.BackupCursor
             * @instance
             */
            BackupCursor.prototype.auth = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified BackupCursor message. Does not implicitly {@link quorate.storage.BackupCursor.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.BackupCursor
             * @static
             * @param {quorate.storage.BackupCursor.$Properties} message BackupCursor message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            BackupCursor.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.id != null && $Object.hasOwnProperty.call(message, "id") && message.id.length)
                    writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.id);
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.index);
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.revision);
                if (message.compacted != null && $Object.hasOwnProperty.call(message, "compacted") && (typeof message.compacted === "object" ? message.compacted.low || message.compacted.high : message.compacted !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).sint64(message.compacted);
                if (message.stage != null && $Object.hasOwnProperty.call(message, "stage") && message.stage !== 0)
                    writer.uint32(/* id 5, wireType 0 =*/40).uint32(message.stage);
                if (message.main != null && $Object.hasOwnProperty.call(message, "main") && (typeof message.main === "object" ? message.main.low || message.main.high : message.main !== 0))
                    writer.uint32(/* id 6, wireType 0 =*/48).uint64(message.main);
                if (message.sub != null && $Object.hasOwnProperty.call(message, "sub") && (typeof message.sub === "object" ? message.sub.low || message.sub.high : message.sub !== 0))
                    writer.uint32(/* id 7, wireType 0 =*/56).sint64(message.sub);
                if (message.lease != null && $Object.hasOwnProperty.call(message, "lease") && message.lease.length)
                    writer.uint32(/* id 8, wireType 2 =*/66).bytes(message.lease);
                if (message.auth != null && $Object.hasOwnProperty.call(message, "auth") && (typeof message.auth === "object" ? message.auth.low || message.auth.high : message.auth !== 0))
                    writer.uint32(/* id 9, wireType 0 =*/72).uint64(message.auth);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a BackupCursor message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.BackupCursor
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.BackupCursor & quorate.storage.BackupCursor.$Shape} BackupCursor
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            BackupCursor.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.BackupCursor();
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
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.index = value;
                            else
                                delete message.index;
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
                            if (typeof (value = reader.sint64()) === "object" ? value.low || value.high : value !== 0)
                                message.compacted = value;
                            else
                                delete message.compacted;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.stage = value;
                            else
                                delete message.stage;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.main = value;
                            else
                                delete message.main;
                            continue;
                        }
                    case 7: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.sint64()) === "object" ? value.low || value.high : value !== 0)
                                message.sub = value;
                            else
                                delete message.sub;
                            continue;
                        }
                    case 8: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.lease = value;
                            else
                                delete message.lease;
                            continue;
                        }
                    case 9: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.auth = value;
                            else
                                delete message.auth;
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

            return BackupCursor;
        })();

        storage.AuthRow = (function() {

            /**
             * Properties of an AuthRow.
             * @typedef {Object} quorate.storage.AuthRow.$Properties
             * @property {number|null} [kind] AuthRow kind
             * @property {Uint8Array|null} [key] AuthRow key
             * @property {Uint8Array|null} [data] AuthRow data
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an AuthRow.
             * @memberof quorate.storage
             * @interface IAuthRow
             * @augments quorate.storage.AuthRow.$Properties
             * @deprecated Use quorate.storage.AuthRow.$Properties instead.
             */

            /**
             * Shape of an AuthRow.
             * @typedef {quorate.storage.AuthRow.$Properties} quorate.storage.AuthRow.$Shape
             */

            /**
             * Constructs a new AuthRow.
             * @memberof quorate.storage
             * @classdesc Represents an AuthRow.
             * @constructor
             * @param {quorate.storage.AuthRow.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const AuthRow = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * AuthRow kind.
             * @member {number} kind
             * @memberof quorate.storage.AuthRow
             * @instance
             */
            AuthRow.prototype.kind = 0;

            /**
             * AuthRow key.
             * @member {Uint8Array} key
             * @memberof quorate.storage.AuthRow
             * @instance
             */
            AuthRow.prototype.key = $util.newBuffer([]);

            /**
             * AuthRow data.
             * @member {Uint8Array} data
             * @memberof quorate.storage.AuthRow
             * @instance
             */
            AuthRow.prototype.data = $util.newBuffer([]);

            /**
             * Encodes the specified AuthRow message. Does not implicitly {@link quorate.storage.AuthRow.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.AuthRow
             * @static
             * @param {quorate.storage.AuthRow.$Properties} message AuthRow message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            AuthRow.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.kind != null && $Object.hasOwnProperty.call(message, "kind") && message.kind !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.kind);
                if (message.key != null && $Object.hasOwnProperty.call(message, "key") && message.key.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.key);
                if (message.data != null && $Object.hasOwnProperty.call(message, "data") && message.data.length)
                    writer.uint32(/* id 3, wireType 2 =*/26).bytes(message.data);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an AuthRow message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.AuthRow
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.AuthRow & quorate.storage.AuthRow.$Shape} AuthRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            AuthRow.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.AuthRow();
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
                                message.kind = value;
                            else
                                delete message.kind;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.key = value;
                            else
                                delete message.key;
                            continue;
                        }
                    case 3: {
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

            return AuthRow;
        })();

        storage.AuthState = (function() {

            /**
             * Properties of an AuthState.
             * @typedef {Object} quorate.storage.AuthState.$Properties
             * @property {number|null} [format] AuthState format
             * @property {boolean|null} [enabled] AuthState enabled
             * @property {number|Long|null} [revision] AuthState revision
             * @property {number|Long|null} [enabledAt] AuthState enabledAt
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an AuthState.
             * @memberof quorate.storage
             * @interface IAuthState
             * @augments quorate.storage.AuthState.$Properties
             * @deprecated Use quorate.storage.AuthState.$Properties instead.
             */

            /**
             * Shape of an AuthState.
             * @typedef {quorate.storage.AuthState.$Properties} quorate.storage.AuthState.$Shape
             */

            /**
             * Constructs a new AuthState.
             * @memberof quorate.storage
             * @classdesc Represents an AuthState.
             * @constructor
             * @param {quorate.storage.AuthState.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const AuthState = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * AuthState format.
             * @member {number} format
             * @memberof quorate.storage.AuthState
             * @instance
             */
            AuthState.prototype.format = 0;

            /**
             * AuthState enabled.
             * @member {boolean} enabled
             * @memberof quorate.storage.AuthState
             * @instance
             */
            AuthState.prototype.enabled = false;

            /**
             * AuthState revision.
             * @member {number|Long} revision
             * @memberof quorate.storage.AuthState
             * @instance
             */
            AuthState.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * AuthState enabledAt.
             * @member {number|Long} enabledAt
             * @memberof quorate.storage.AuthState
             * @instance
             */
            AuthState.prototype.enabledAt = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified AuthState message. Does not implicitly {@link quorate.storage.AuthState.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.AuthState
             * @static
             * @param {quorate.storage.AuthState.$Properties} message AuthState message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            AuthState.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.format != null && $Object.hasOwnProperty.call(message, "format") && message.format !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.format);
                if (message.enabled != null && $Object.hasOwnProperty.call(message, "enabled") && message.enabled !== false)
                    writer.uint32(/* id 2, wireType 0 =*/16).bool(message.enabled);
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.revision);
                if (message.enabledAt != null && $Object.hasOwnProperty.call(message, "enabledAt") && (typeof message.enabledAt === "object" ? message.enabledAt.low || message.enabledAt.high : message.enabledAt !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.enabledAt);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an AuthState message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.AuthState
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.AuthState & quorate.storage.AuthState.$Shape} AuthState
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            AuthState.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.AuthState();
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
                            if (value = reader.bool())
                                message.enabled = value;
                            else
                                delete message.enabled;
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
                                message.enabledAt = value;
                            else
                                delete message.enabledAt;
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

            return AuthState;
        })();

        storage.AuthUser = (function() {

            /**
             * Properties of an AuthUser.
             * @typedef {Object} quorate.storage.AuthUser.$Properties
             * @property {number|null} [format] AuthUser format
             * @property {Uint8Array|null} [password] AuthUser password
             * @property {Array.<string>|null} [roles] AuthUser roles
             * @property {boolean|null} [noPassword] AuthUser noPassword
             * @property {number|Long|null} [since] AuthUser since
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an AuthUser.
             * @memberof quorate.storage
             * @interface IAuthUser
             * @augments quorate.storage.AuthUser.$Properties
             * @deprecated Use quorate.storage.AuthUser.$Properties instead.
             */

            /**
             * Shape of an AuthUser.
             * @typedef {quorate.storage.AuthUser.$Properties} quorate.storage.AuthUser.$Shape
             */

            /**
             * Constructs a new AuthUser.
             * @memberof quorate.storage
             * @classdesc Represents an AuthUser.
             * @constructor
             * @param {quorate.storage.AuthUser.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const AuthUser = function (properties) {
                this.roles = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * AuthUser format.
             * @member {number} format
             * @memberof quorate.storage.AuthUser
             * @instance
             */
            AuthUser.prototype.format = 0;

            /**
             * AuthUser password.
             * @member {Uint8Array} password
             * @memberof quorate.storage.AuthUser
             * @instance
             */
            AuthUser.prototype.password = $util.newBuffer([]);

            /**
             * AuthUser roles.
             * @member {Array.<string>} roles
             * @memberof quorate.storage.AuthUser
             * @instance
             */
            AuthUser.prototype.roles = $util.emptyArray;

            /**
             * AuthUser noPassword.
             * @member {boolean} noPassword
             * @memberof quorate.storage.AuthUser
             * @instance
             */
            AuthUser.prototype.noPassword = false;

            /**
             * AuthUser since.
             * @member {number|Long} since
             * @memberof quorate.storage.AuthUser
             * @instance
             */
            AuthUser.prototype.since = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified AuthUser message. Does not implicitly {@link quorate.storage.AuthUser.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.AuthUser
             * @static
             * @param {quorate.storage.AuthUser.$Properties} message AuthUser message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            AuthUser.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.format != null && $Object.hasOwnProperty.call(message, "format") && message.format !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.format);
                if (message.password != null && $Object.hasOwnProperty.call(message, "password") && message.password.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.password);
                if (message.roles != null && message.roles.length)
                    for (let i = 0; i < message.roles.length; ++i)
                        writer.uint32(/* id 3, wireType 2 =*/26).string(message.roles[i]);
                if (message.noPassword != null && $Object.hasOwnProperty.call(message, "noPassword") && message.noPassword !== false)
                    writer.uint32(/* id 4, wireType 0 =*/32).bool(message.noPassword);
                if (message.since != null && $Object.hasOwnProperty.call(message, "since") && (typeof message.since === "object" ? message.since.low || message.since.high : message.since !== 0))
                    writer.uint32(/* id 5, wireType 0 =*/40).uint64(message.since);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an AuthUser message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.AuthUser
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.AuthUser & quorate.storage.AuthUser.$Shape} AuthUser
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            AuthUser.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.AuthUser();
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
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.password = value;
                            else
                                delete message.password;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if (!(message.roles && message.roles.length))
                                message.roles = [];
                            message.roles.push(reader.stringVerify());
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.noPassword = value;
                            else
                                delete message.noPassword;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.since = value;
                            else
                                delete message.since;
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

            return AuthUser;
        })();

        storage.AuthRole = (function() {

            /**
             * Properties of an AuthRole.
             * @typedef {Object} quorate.storage.AuthRole.$Properties
             * @property {number|null} [format] AuthRole format
             * @property {Array.<quorate.storage.AuthPermission.$Properties>|null} [permissions] AuthRole permissions
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an AuthRole.
             * @memberof quorate.storage
             * @interface IAuthRole
             * @augments quorate.storage.AuthRole.$Properties
             * @deprecated Use quorate.storage.AuthRole.$Properties instead.
             */

            /**
             * Shape of an AuthRole.
             * @typedef {quorate.storage.AuthRole.$Properties} quorate.storage.AuthRole.$Shape
             */

            /**
             * Constructs a new AuthRole.
             * @memberof quorate.storage
             * @classdesc Represents an AuthRole.
             * @constructor
             * @param {quorate.storage.AuthRole.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const AuthRole = function (properties) {
                this.permissions = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * AuthRole format.
             * @member {number} format
             * @memberof quorate.storage.AuthRole
             * @instance
             */
            AuthRole.prototype.format = 0;

            /**
             * AuthRole permissions.
             * @member {Array.<quorate.storage.AuthPermission.$Properties>} permissions
             * @memberof quorate.storage.AuthRole
             * @instance
             */
            AuthRole.prototype.permissions = $util.emptyArray;

            /**
             * Encodes the specified AuthRole message. Does not implicitly {@link quorate.storage.AuthRole.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.AuthRole
             * @static
             * @param {quorate.storage.AuthRole.$Properties} message AuthRole message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            AuthRole.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.format != null && $Object.hasOwnProperty.call(message, "format") && message.format !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.format);
                if (message.permissions != null && message.permissions.length)
                    for (let i = 0; i < message.permissions.length; ++i)
                        $root.quorate.storage.AuthPermission.encode(message.permissions[i], writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an AuthRole message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.AuthRole
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.AuthRole & quorate.storage.AuthRole.$Shape} AuthRole
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            AuthRole.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.AuthRole();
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
                            if (wireType !== 2)
                                break;
                            if (!(message.permissions && message.permissions.length))
                                message.permissions = [];
                            message.permissions.push($root.quorate.storage.AuthPermission.decode(reader, reader.size(), $undefined, _depth + 1));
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

            return AuthRole;
        })();

        storage.AuthPermission = (function() {

            /**
             * Properties of an AuthPermission.
             * @typedef {Object} quorate.storage.AuthPermission.$Properties
             * @property {number|null} [type] AuthPermission type
             * @property {Uint8Array|null} [key] AuthPermission key
             * @property {Uint8Array|null} [rangeEnd] AuthPermission rangeEnd
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an AuthPermission.
             * @memberof quorate.storage
             * @interface IAuthPermission
             * @augments quorate.storage.AuthPermission.$Properties
             * @deprecated Use quorate.storage.AuthPermission.$Properties instead.
             */

            /**
             * Shape of an AuthPermission.
             * @typedef {quorate.storage.AuthPermission.$Properties} quorate.storage.AuthPermission.$Shape
             */

            /**
             * Constructs a new AuthPermission.
             * @memberof quorate.storage
             * @classdesc Represents an AuthPermission.
             * @constructor
             * @param {quorate.storage.AuthPermission.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const AuthPermission = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * AuthPermission type.
             * @member {number} type
             * @memberof quorate.storage.AuthPermission
             * @instance
             */
            AuthPermission.prototype.type = 0;

            /**
             * AuthPermission key.
             * @member {Uint8Array} key
             * @memberof quorate.storage.AuthPermission
             * @instance
             */
            AuthPermission.prototype.key = $util.newBuffer([]);

            /**
             * AuthPermission rangeEnd.
             * @member {Uint8Array} rangeEnd
             * @memberof quorate.storage.AuthPermission
             * @instance
             */
            AuthPermission.prototype.rangeEnd = $util.newBuffer([]);

            /**
             * Encodes the specified AuthPermission message. Does not implicitly {@link quorate.storage.AuthPermission.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.AuthPermission
             * @static
             * @param {quorate.storage.AuthPermission.$Properties} message AuthPermission message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            AuthPermission.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.type != null && $Object.hasOwnProperty.call(message, "type") && message.type !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).int32(message.type);
                if (message.key != null && $Object.hasOwnProperty.call(message, "key") && message.key.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.key);
                if (message.rangeEnd != null && $Object.hasOwnProperty.call(message, "rangeEnd") && message.rangeEnd.length)
                    writer.uint32(/* id 3, wireType 2 =*/26).bytes(message.rangeEnd);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an AuthPermission message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.AuthPermission
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.AuthPermission & quorate.storage.AuthPermission.$Shape} AuthPermission
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            AuthPermission.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.AuthPermission();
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
                                message.type = value;
                            else
                                delete message.type;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.key = value;
                            else
                                delete message.key;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.rangeEnd = value;
                            else
                                delete message.rangeEnd;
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

            return AuthPermission;
        })();

        storage.AuthToken = (function() {

            /**
             * Properties of an AuthToken.
             * @typedef {Object} quorate.storage.AuthToken.$Properties
             * @property {number|null} [format] AuthToken format
             * @property {string|null} [user] AuthToken user
             * @property {string|null} [secret] AuthToken secret
             * @property {number|Long|null} [expires] AuthToken expires
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an AuthToken.
             * @memberof quorate.storage
             * @interface IAuthToken
             * @augments quorate.storage.AuthToken.$Properties
             * @deprecated Use quorate.storage.AuthToken.$Properties instead.
             */

            /**
             * Shape of an AuthToken.
             * @typedef {quorate.storage.AuthToken.$Properties} quorate.storage.AuthToken.$Shape
             */

            /**
             * Constructs a new AuthToken.
             * @memberof quorate.storage
             * @classdesc Represents an AuthToken.
             * @constructor
             * @param {quorate.storage.AuthToken.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const AuthToken = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * AuthToken format.
             * @member {number} format
             * @memberof quorate.storage.AuthToken
             * @instance
             */
            AuthToken.prototype.format = 0;

            /**
             * AuthToken user.
             * @member {string} user
             * @memberof quorate.storage.AuthToken
             * @instance
             */
            AuthToken.prototype.user = "";

            /**
             * AuthToken secret.
             * @member {string} secret
             * @memberof quorate.storage.AuthToken
             * @instance
             */
            AuthToken.prototype.secret = "";

            /**
             * AuthToken expires.
             * @member {number|Long} expires
             * @memberof quorate.storage.AuthToken
             * @instance
             */
            AuthToken.prototype.expires = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified AuthToken message. Does not implicitly {@link quorate.storage.AuthToken.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.AuthToken
             * @static
             * @param {quorate.storage.AuthToken.$Properties} message AuthToken message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            AuthToken.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.format != null && $Object.hasOwnProperty.call(message, "format") && message.format !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.format);
                if (message.user != null && $Object.hasOwnProperty.call(message, "user") && message.user !== "")
                    writer.uint32(/* id 2, wireType 2 =*/18).string(message.user);
                if (message.secret != null && $Object.hasOwnProperty.call(message, "secret") && message.secret !== "")
                    writer.uint32(/* id 3, wireType 2 =*/26).string(message.secret);
                if (message.expires != null && $Object.hasOwnProperty.call(message, "expires") && (typeof message.expires === "object" ? message.expires.low || message.expires.high : message.expires !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.expires);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an AuthToken message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.AuthToken
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.AuthToken & quorate.storage.AuthToken.$Shape} AuthToken
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            AuthToken.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.AuthToken();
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

            return AuthToken;
        })();

        storage.AuthApiKey = (function() {

            /**
             * Properties of an AuthApiKey.
             * @typedef {Object} quorate.storage.AuthApiKey.$Properties
             * @property {number|null} [format] AuthApiKey format
             * @property {string|null} [name] AuthApiKey name
             * @property {string|null} [user] AuthApiKey user
             * @property {number|Long|null} [revision] AuthApiKey revision
             * @property {number|Long|null} [created] AuthApiKey created
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an AuthApiKey.
             * @memberof quorate.storage
             * @interface IAuthApiKey
             * @augments quorate.storage.AuthApiKey.$Properties
             * @deprecated Use quorate.storage.AuthApiKey.$Properties instead.
             */

            /**
             * Shape of an AuthApiKey.
             * @typedef {quorate.storage.AuthApiKey.$Properties} quorate.storage.AuthApiKey.$Shape
             */

            /**
             * Constructs a new AuthApiKey.
             * @memberof quorate.storage
             * @classdesc Represents an AuthApiKey.
             * @constructor
             * @param {quorate.storage.AuthApiKey.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const AuthApiKey = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * AuthApiKey format.
             * @member {number} format
             * @memberof quorate.storage.AuthApiKey
             * @instance
             */
            AuthApiKey.prototype.format = 0;

            /**
             * AuthApiKey name.
             * @member {string} name
             * @memberof quorate.storage.AuthApiKey
             * @instance
             */
            AuthApiKey.prototype.name = "";

            /**
             * AuthApiKey user.
             * @member {string} user
             * @memberof quorate.storage.AuthApiKey
             * @instance
             */
            AuthApiKey.prototype.user = "";

            /**
             * AuthApiKey revision.
             * @member {number|Long} revision
             * @memberof quorate.storage.AuthApiKey
             * @instance
             */
            AuthApiKey.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * AuthApiKey created.
             * @member {number|Long} created
             * @memberof quorate.storage.AuthApiKey
             * @instance
             */
            AuthApiKey.prototype.created = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified AuthApiKey message. Does not implicitly {@link quorate.storage.AuthApiKey.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.AuthApiKey
             * @static
             * @param {quorate.storage.AuthApiKey.$Properties} message AuthApiKey message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            AuthApiKey.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.format != null && $Object.hasOwnProperty.call(message, "format") && message.format !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.format);
                if (message.name != null && $Object.hasOwnProperty.call(message, "name") && message.name !== "")
                    writer.uint32(/* id 2, wireType 2 =*/18).string(message.name);
                if (message.user != null && $Object.hasOwnProperty.call(message, "user") && message.user !== "")
                    writer.uint32(/* id 3, wireType 2 =*/26).string(message.user);
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.revision);
                if (message.created != null && $Object.hasOwnProperty.call(message, "created") && (typeof message.created === "object" ? message.created.low || message.created.high : message.created !== 0))
                    writer.uint32(/* id 5, wireType 0 =*/40).uint64(message.created);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an AuthApiKey message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.AuthApiKey
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.AuthApiKey & quorate.storage.AuthApiKey.$Shape} AuthApiKey
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            AuthApiKey.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.AuthApiKey();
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
                                message.user = value;
                            else
                                delete message.user;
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

            return AuthApiKey;
        })();

        storage.PageCursor = (function() {

            /**
             * Properties of a PageCursor.
             * @typedef {Object} quorate.storage.PageCursor.$Properties
             * @property {number|null} [format] PageCursor format
             * @property {Uint8Array|null} [from] PageCursor from
             * @property {number|Long|null} [revision] PageCursor revision
             * @property {number|Long|null} [headerRevision] PageCursor headerRevision
             * @property {number|Long|null} [returned] PageCursor returned
             * @property {number|Long|null} [count] PageCursor count
             * @property {boolean|null} [more] PageCursor more
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a PageCursor.
             * @memberof quorate.storage
             * @interface IPageCursor
             * @augments quorate.storage.PageCursor.$Properties
             * @deprecated Use quorate.storage.PageCursor.$Properties instead.
             */

            /**
             * Shape of a PageCursor.
             * @typedef {quorate.storage.PageCursor.$Properties} quorate.storage.PageCursor.$Shape
             */

            /**
             * Constructs a new PageCursor.
             * @memberof quorate.storage
             * @classdesc Represents a PageCursor.
             * @constructor
             * @param {quorate.storage.PageCursor.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const PageCursor = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * PageCursor format.
             * @member {number} format
             * @memberof quorate.storage.PageCursor
             * @instance
             */
            PageCursor.prototype.format = 0;

            /**
             * PageCursor from.
             * @member {Uint8Array} from
             * @memberof quorate.storage.PageCursor
             * @instance
             */
            PageCursor.prototype.from = $util.newBuffer([]);

            /**
             * PageCursor revision.
             * @member {number|Long} revision
             * @memberof quorate.storage.PageCursor
             * @instance
             */
            PageCursor.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * PageCursor headerRevision.
             * @member {number|Long} headerRevision
             * @memberof quorate.storage.PageCursor
             * @instance
             */
            PageCursor.prototype.headerRevision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * PageCursor returned.
             * @member {number|Long} returned
             * @memberof quorate.storage.PageCursor
             * @instance
             */
            PageCursor.prototype.returned = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * PageCursor count.
             * @member {number|Long} count
             * @memberof quorate.storage.PageCursor
             * @instance
             */
            PageCursor.prototype.count = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * PageCursor more.
             * @member {boolean} more
             * @memberof quorate.storage.PageCursor
             * @instance
             */
            PageCursor.prototype.more = false;

            /**
             * Encodes the specified PageCursor message. Does not implicitly {@link quorate.storage.PageCursor.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.PageCursor
             * @static
             * @param {quorate.storage.PageCursor.$Properties} message PageCursor message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            PageCursor.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.format != null && $Object.hasOwnProperty.call(message, "format") && message.format !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.format);
                if (message.from != null && $Object.hasOwnProperty.call(message, "from") && message.from.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.from);
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.revision);
                if (message.headerRevision != null && $Object.hasOwnProperty.call(message, "headerRevision") && (typeof message.headerRevision === "object" ? message.headerRevision.low || message.headerRevision.high : message.headerRevision !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.headerRevision);
                if (message.returned != null && $Object.hasOwnProperty.call(message, "returned") && (typeof message.returned === "object" ? message.returned.low || message.returned.high : message.returned !== 0))
                    writer.uint32(/* id 5, wireType 0 =*/40).uint64(message.returned);
                if (message.count != null && $Object.hasOwnProperty.call(message, "count") && (typeof message.count === "object" ? message.count.low || message.count.high : message.count !== 0))
                    writer.uint32(/* id 6, wireType 0 =*/48).uint64(message.count);
                if (message.more != null && $Object.hasOwnProperty.call(message, "more") && message.more !== false)
                    writer.uint32(/* id 7, wireType 0 =*/56).bool(message.more);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a PageCursor message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.PageCursor
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.PageCursor & quorate.storage.PageCursor.$Shape} PageCursor
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            PageCursor.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.PageCursor();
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
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.from = value;
                            else
                                delete message.from;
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
                                message.headerRevision = value;
                            else
                                delete message.headerRevision;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.returned = value;
                            else
                                delete message.returned;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.count = value;
                            else
                                delete message.count;
                            continue;
                        }
                    case 7: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.more = value;
                            else
                                delete message.more;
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

            return PageCursor;
        })();

        storage.WatchStream = (function() {

            /**
             * Properties of a WatchStream.
             * @typedef {Object} quorate.storage.WatchStream.$Properties
             * @property {Uint8Array|null} [id] WatchStream id
             * @property {boolean|null} [requireLeader] WatchStream requireLeader
             * @property {boolean|null} [acks] WatchStream acks
             * @property {number|Long|null} [nextId] WatchStream nextId
             * @property {Array.<quorate.storage.Watch.$Properties>|null} [watches] WatchStream watches
             * @property {string|null} [token] WatchStream token
             * @property {string|null} [verifiedUser] WatchStream verifiedUser
             * @property {number|Long|null} [verifiedRevision] WatchStream verifiedRevision
             * @property {boolean|null} [authRequired] WatchStream authRequired
             * @property {string|null} [user] WatchStream user
             * @property {boolean|null} [protobuf] WatchStream protobuf
             * @property {string|null} [accountName] WatchStream accountName
             * @property {number|Long|null} [authorizedAt] WatchStream authorizedAt
             * @property {string|null} [verifiedCluster] WatchStream verifiedCluster
             * @property {number|Long|null} [verifiedExpires] WatchStream verifiedExpires
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a WatchStream.
             * @memberof quorate.storage
             * @interface IWatchStream
             * @augments quorate.storage.WatchStream.$Properties
             * @deprecated Use quorate.storage.WatchStream.$Properties instead.
             */

            /**
             * Shape of a WatchStream.
             * @typedef {quorate.storage.WatchStream.$Properties} quorate.storage.WatchStream.$Shape
             */

            /**
             * Constructs a new WatchStream.
             * @memberof quorate.storage
             * @classdesc Represents a WatchStream.
             * @constructor
             * @param {quorate.storage.WatchStream.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const WatchStream = function (properties) {
                this.watches = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * WatchStream id.
             * @member {Uint8Array} id
             * @memberof quorate.storage.WatchStream
             * @instance
             */
            WatchStream.prototype.id = $util.newBuffer([]);

            /**
             * WatchStream requireLeader.
             * @member {boolean} requireLeader
             * @memberof quorate.storage.WatchStream
             * @instance
             */
            WatchStream.prototype.requireLeader = false;

            /**
             * WatchStream acks.
             * @member {boolean} acks
             * @memberof quorate.storage.WatchStream
             * @instance
             */
            WatchStream.prototype.acks = false;

            /**
             * WatchStream nextId.
             * @member {number|Long} nextId
             * @memberof quorate.storage.WatchStream
             * @instance
             */
            WatchStream.prototype.nextId = $util.Long ? $util.Long.fromBits(0,0,false) : 0;

            /**
             * WatchStream watches.
             * @member {Array.<quorate.storage.Watch.$Properties>} watches
             * @memberof quorate.storage.WatchStream
             * @instance
             */
            WatchStream.prototype.watches = $util.emptyArray;

            /**
             * WatchStream token.
             * @member {string} token
             * @memberof quorate.storage.WatchStream
             * @instance
             */
            WatchStream.prototype.token = "";

            /**
             * WatchStream verifiedUser.
             * @member {string} verifiedUser
             * @memberof quorate.storage.WatchStream
             * @instance
             */
            WatchStream.prototype.verifiedUser = "";

            /**
             * WatchStream verifiedRevision.
             * @member {number|Long} verifiedRevision
             * @memberof quorate.storage.WatchStream
             * @instance
             */
            WatchStream.prototype.verifiedRevision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * WatchStream authRequired.
             * @member {boolean} authRequired
             * @memberof quorate.storage.WatchStream
             * @instance
             */
            WatchStream.prototype.authRequired = false;

            /**
             * WatchStream user.
             * @member {string} user
             * @memberof quorate.storage.WatchStream
             * @instance
             */
            WatchStream.prototype.user = "";

            /**
             * WatchStream protobuf.
             * @member {boolean} protobuf
             * @memberof quorate.storage.WatchStream
             * @instance
             */
            WatchStream.prototype.protobuf = false;

            /**
             * WatchStream accountName.
             * @member {string} accountName
             * @memberof quorate.storage.WatchStream
             * @instance
             */
            WatchStream.prototype.accountName = "";

            /**
             * WatchStream authorizedAt.
             * @member {number|Long} authorizedAt
             * @memberof quorate.storage.WatchStream
             * @instance
             */
            WatchStream.prototype.authorizedAt = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * WatchStream verifiedCluster.
             * @member {string} verifiedCluster
             * @memberof quorate.storage.WatchStream
             * @instance
             */
            WatchStream.prototype.verifiedCluster = "";

            /**
             * WatchStream verifiedExpires.
             * @member {number|Long} verifiedExpires
             * @memberof quorate.storage.WatchStream
             * @instance
             */
            WatchStream.prototype.verifiedExpires = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified WatchStream message. Does not implicitly {@link quorate.storage.WatchStream.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.WatchStream
             * @static
             * @param {quorate.storage.WatchStream.$Properties} message WatchStream message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            WatchStream.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.id != null && $Object.hasOwnProperty.call(message, "id") && message.id.length)
                    writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.id);
                if (message.requireLeader != null && $Object.hasOwnProperty.call(message, "requireLeader") && message.requireLeader !== false)
                    writer.uint32(/* id 2, wireType 0 =*/16).bool(message.requireLeader);
                if (message.acks != null && $Object.hasOwnProperty.call(message, "acks") && message.acks !== false)
                    writer.uint32(/* id 3, wireType 0 =*/24).bool(message.acks);
                if (message.nextId != null && $Object.hasOwnProperty.call(message, "nextId") && (typeof message.nextId === "object" ? message.nextId.low || message.nextId.high : message.nextId !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).sint64(message.nextId);
                if (message.watches != null && message.watches.length)
                    for (let i = 0; i < message.watches.length; ++i)
                        $root.quorate.storage.Watch.encode(message.watches[i], writer.uint32(/* id 5, wireType 2 =*/42).fork(), _depth + 1).ldelim();
                if (message.token != null && $Object.hasOwnProperty.call(message, "token") && message.token !== "")
                    writer.uint32(/* id 6, wireType 2 =*/50).string(message.token);
                if (message.verifiedUser != null && $Object.hasOwnProperty.call(message, "verifiedUser") && message.verifiedUser !== "")
                    writer.uint32(/* id 7, wireType 2 =*/58).string(message.verifiedUser);
                if (message.verifiedRevision != null && $Object.hasOwnProperty.call(message, "verifiedRevision") && (typeof message.verifiedRevision === "object" ? message.verifiedRevision.low || message.verifiedRevision.high : message.verifiedRevision !== 0))
                    writer.uint32(/* id 8, wireType 0 =*/64).uint64(message.verifiedRevision);
                if (message.authRequired != null && $Object.hasOwnProperty.call(message, "authRequired") && message.authRequired !== false)
                    writer.uint32(/* id 9, wireType 0 =*/72).bool(message.authRequired);
                if (message.user != null && $Object.hasOwnProperty.call(message, "user") && message.user !== "")
                    writer.uint32(/* id 10, wireType 2 =*/82).string(message.user);
                if (message.protobuf != null && $Object.hasOwnProperty.call(message, "protobuf") && message.protobuf !== false)
                    writer.uint32(/* id 11, wireType 0 =*/88).bool(message.protobuf);
                if (message.accountName != null && $Object.hasOwnProperty.call(message, "accountName") && message.accountName !== "")
                    writer.uint32(/* id 12, wireType 2 =*/98).string(message.accountName);
                if (message.authorizedAt != null && $Object.hasOwnProperty.call(message, "authorizedAt") && (typeof message.authorizedAt === "object" ? message.authorizedAt.low || message.authorizedAt.high : message.authorizedAt !== 0))
                    writer.uint32(/* id 13, wireType 0 =*/104).uint64(message.authorizedAt);
                if (message.verifiedCluster != null && $Object.hasOwnProperty.call(message, "verifiedCluster") && message.verifiedCluster !== "")
                    writer.uint32(/* id 50, wireType 2 =*/402).string(message.verifiedCluster);
                if (message.verifiedExpires != null && $Object.hasOwnProperty.call(message, "verifiedExpires") && (typeof message.verifiedExpires === "object" ? message.verifiedExpires.low || message.verifiedExpires.high : message.verifiedExpires !== 0))
                    writer.uint32(/* id 51, wireType 0 =*/408).uint64(message.verifiedExpires);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a WatchStream message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.WatchStream
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.WatchStream & quorate.storage.WatchStream.$Shape} WatchStream
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            WatchStream.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.WatchStream();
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
                                message.requireLeader = value;
                            else
                                delete message.requireLeader;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.acks = value;
                            else
                                delete message.acks;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.sint64()) === "object" ? value.low || value.high : value !== 0)
                                message.nextId = value;
                            else
                                delete message.nextId;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            if (!(message.watches && message.watches.length))
                                message.watches = [];
                            message.watches.push($root.quorate.storage.Watch.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 6: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.token = value;
                            else
                                delete message.token;
                            continue;
                        }
                    case 7: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.verifiedUser = value;
                            else
                                delete message.verifiedUser;
                            continue;
                        }
                    case 8: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.verifiedRevision = value;
                            else
                                delete message.verifiedRevision;
                            continue;
                        }
                    case 9: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.authRequired = value;
                            else
                                delete message.authRequired;
                            continue;
                        }
                    case 10: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.user = value;
                            else
                                delete message.user;
                            continue;
                        }
                    case 11: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.protobuf = value;
                            else
                                delete message.protobuf;
                            continue;
                        }
                    case 12: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.accountName = value;
                            else
                                delete message.accountName;
                            continue;
                        }
                    case 13: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.authorizedAt = value;
                            else
                                delete message.authorizedAt;
                            continue;
                        }
                    case 50: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.verifiedCluster = value;
                            else
                                delete message.verifiedCluster;
                            continue;
                        }
                    case 51: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.verifiedExpires = value;
                            else
                                delete message.verifiedExpires;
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

            return WatchStream;
        })();

        storage.Watch = (function() {

            /**
             * Properties of a Watch.
             * @typedef {Object} quorate.storage.Watch.$Properties
             * @property {number|Long|null} [id] Watch id
             * @property {Uint8Array|null} [key] Watch key
             * @property {Uint8Array|null} [rangeEnd] Watch rangeEnd
             * @property {number|null} [flags] Watch flags
             * @property {number|Long|null} [start] Watch start
             * @property {number|Long|null} [next] Watch next
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Watch.
             * @memberof quorate.storage
             * @interface IWatch
             * @augments quorate.storage.Watch.$Properties
             * @deprecated Use quorate.storage.Watch.$Properties instead.
             */

            /**
             * Shape of a Watch.
             * @typedef {quorate.storage.Watch.$Properties} quorate.storage.Watch.$Shape
             */

            /**
             * Constructs a new Watch.
             * @memberof quorate.storage
             * @classdesc Represents a Watch.
             * @constructor
             * @param {quorate.storage.Watch.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Watch = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Watch id.
             * @member {number|Long} id
             * @memberof quorate.storage.Watch
             * @instance
             */
            Watch.prototype.id = $util.Long ? $util.Long.fromBits(0,0,false) : 0;

            /**
             * Watch key.
             * @member {Uint8Array} key
             * @memberof quorate.storage.Watch
             * @instance
             */
            Watch.prototype.key = $util.newBuffer([]);

            /**
             * Watch rangeEnd.
             * @member {Uint8Array} rangeEnd
             * @memberof quorate.storage.Watch
             * @instance
             */
            Watch.prototype.rangeEnd = $util.newBuffer([]);

            /**
             * Watch flags.
             * @member {number} flags
             * @memberof quorate.storage.Watch
             * @instance
             */
            Watch.prototype.flags = 0;

            /**
             * Watch start.
             * @member {number|Long} start
             * @memberof quorate.storage.Watch
             * @instance
             */
            Watch.prototype.start = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Watch next.
             * @member {number|Long} next
             * @memberof quorate.storage.Watch
             * @instance
             */
            Watch.prototype.next = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Encodes the specified Watch message. Does not implicitly {@link quorate.storage.Watch.verify|verify} messages.
             * @function encode
             * @memberof quorate.storage.Watch
             * @static
             * @param {quorate.storage.Watch.$Properties} message Watch message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Watch.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.id != null && $Object.hasOwnProperty.call(message, "id") && (typeof message.id === "object" ? message.id.low || message.id.high : message.id !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).sint64(message.id);
                if (message.key != null && $Object.hasOwnProperty.call(message, "key") && message.key.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.key);
                if (message.rangeEnd != null && $Object.hasOwnProperty.call(message, "rangeEnd") && message.rangeEnd.length)
                    writer.uint32(/* id 3, wireType 2 =*/26).bytes(message.rangeEnd);
                if (message.flags != null && $Object.hasOwnProperty.call(message, "flags") && message.flags !== 0)
                    writer.uint32(/* id 4, wireType 0 =*/32).uint32(message.flags);
                if (message.start != null && $Object.hasOwnProperty.call(message, "start") && (typeof message.start === "object" ? message.start.low || message.start.high : message.start !== 0))
                    writer.uint32(/* id 5, wireType 0 =*/40).uint64(message.start);
                if (message.next != null && $Object.hasOwnProperty.call(message, "next") && (typeof message.next === "object" ? message.next.low || message.next.high : message.next !== 0))
                    writer.uint32(/* id 6, wireType 0 =*/48).uint64(message.next);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Watch message from the specified reader or buffer.
             * @function decode
             * @memberof quorate.storage.Watch
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {quorate.storage.Watch & quorate.storage.Watch.$Shape} Watch
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Watch.decode = function (reader, length, _end, _depth, _target) {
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
                message = _target || new $root.quorate.storage.Watch();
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
                            if (typeof (value = reader.sint64()) === "object" ? value.low || value.high : value !== 0)
                                message.id = value;
                            else
                                delete message.id;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.key = value;
                            else
                                delete message.key;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.rangeEnd = value;
                            else
                                delete message.rangeEnd;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.flags = value;
                            else
                                delete message.flags;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.start = value;
                            else
                                delete message.start;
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

            return Watch;
        })();

        return storage;
    })();

    return quorate;
})();

export {
  $root as default
};
