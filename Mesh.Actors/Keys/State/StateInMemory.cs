using System.Runtime.CompilerServices;
using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>A key's state in the memory of its node.</summary>
/// <remarks>
/// One request at a time changes the state, while other requests read it. Requests therefore never share a mutable object. Immutable state
/// is shared. Mutable state is kept as JSON, from which each request deserializes its own object.
/// </remarks>
internal sealed partial class StateInMemory<T> : KeyState
    where T : class, new()
{
    private static readonly bool IsImmutable = Immutability.Of(typeof(T));
    private static readonly ConditionalWeakTable<JsonSerializerOptions, ValueJson<T>> Codecs = [];

    private readonly ValueJson<T> _json;
    private volatile object? _current; // an immutable T, the JSON of a mutable T, an UnreadableState, or null for no state
    private byte[]? _fullJson; // the stored JSON if it has members that T lacks; only Clear then removes the state
    private Func<bool> _hasNewerNodes = static () => false;

    /// <summary>Creates the state of a key that has none.</summary>
    /// <param name="json">JSON options for the state; null for the default.</param>
    public StateInMemory(JsonSerializerOptions? json = null)
        : this(GetCodec(json))
    {
    }

    private StateInMemory(ValueJson<T> json) => _json = json;

    public override bool IsEmpty => _current is null;

    public override RequestState Begin(bool isReadOnly, UnitOfWork? work = null) => new Access(this, isReadOnly, work);

    /// <summary>Reads the first bytes of the state, which brings it into the processor's cache.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)] // otherwise the JIT removes the read, because its result is unused
    public bool Prefetch() => _current is byte[];

    private static ValueJson<T> GetCodec(JsonSerializerOptions? json) =>
        Codecs.GetValue(json ?? ContractJson.Options, static json => new(json, isStored: true));

    private T Read(object? current) => current switch
    {
        null => new T(),
        byte[] json => _json.Read(json),
        UnreadableState unreadable => throw unreadable.ToException(),
        var state => (T)state,
    };

    /// <summary>Replaces the state.</summary>
    /// <param name="state">An immutable T, the JSON of a mutable T, or null for no state.</param>
    /// <param name="isNew">Whether the previous state was cleared, including its unknown members.</param>
    private void Replace(object? state, bool isNew)
    {
        var fullJson = state is null || isNew || _fullJson is null
            ? null
            : UnknownMembers.Keep(_fullJson, state as byte[] ?? _json.Write((T)state), _json.Type, _hasNewerNodes);
        (_current, _fullJson) = (state, fullJson);
    }

    private sealed class Access(StateInMemory<T> key, bool isReadOnly, UnitOfWork? work) : RequestState, IState<T>
    {
        private T? _value;
        private byte[]? _originalJson; // the JSON of the mutable object that the service got; null after an assignment
        private RestoredState<T>? _restored; // null until the first savepoint
        private Change _change;
        private bool _isCleared;
        private bool _hasEnded;

        public T Value
        {
            get
            {
                ThrowIfEnded();
                return _value ??= LoadValue();
            }

            set
            {
                ArgumentNullException.ThrowIfNull(value);
                ThrowIfReadOnly();
                (_value, _originalJson, _change) = (value, null, Change.Assigned);
            }
        }

        public void Clear()
        {
            ThrowIfReadOnly();
            (_value, _originalJson, _change, _isCleared) = (null, null, Change.Cleared, true);
            work?.OnStateCleared();
        }

        public void DeleteKey()
        {
            Clear();
            work?.OnKeyDeleted();
        }

        public override Undo Mark()
        {
            var restored = _restored ??= new(key._json, WriteValue);
            var refusal = restored.Check();
            var marked = (Value: _value, _originalJson, Change: _change, _isCleared);
            var markedJson = _value is null || IsImmutable ? null : WriteValue();
            return () =>
            {
                var latest = _value;
                if (latest is null && marked.Value is null && _change == marked.Change)
                {
                    restored.Refusal = refusal;
                    return; // the method has not used the state
                }

                (_value, _originalJson, _change, _isCleared) = marked;
                var json = markedJson ?? WriteValue();
                if (!IsImmutable)
                {
                    _value ??= LoadValue(); // sets the original JSON
                    _value = restored.ChooseObject(json, latest, marked.Value);
                }

                restored.Refusal = refusal;
                restored.OnRolledBack(json);
            };
        }

        public override void Accept()
        {
            var isEmpty = _change == Change.Cleared && _value is null;
            if (!isEmpty && _restored?.Check() is { } refusal)
            {
                throw new InvalidOperationException(refusal);
            }

            if (isReadOnly)
            {
                ThrowIfChanged();
            }
            else if (_value is not null && !IsImmutable)
            {
                AcceptJson(key._json.Write(_value));
            }
            else if (_change != Change.None)
            {
                key.Replace(_change == Change.Cleared ? null : _value, _isCleared);
            }
        }

        public override void End() => _hasEnded = true;

        private byte[] WriteValue() => key._json.Write(_value ?? key.Read(_change == Change.Cleared ? null : key._current));

        private T LoadValue()
        {
            var current = _change == Change.Cleared ? null : key._current; // a writer may replace it meanwhile
            var value = key.Read(current);
            if (!IsImmutable)
            {
                _originalJson = current as byte[] ?? key._json.Write(value);
            }

            return value;
        }

        /// <summary>
        /// Keeps the state if the service assigned it or changed it in place. If the service only read the state, nothing is kept in
        /// memory.
        /// </summary>
        private void AcceptJson(byte[] json)
        {
            if (_originalJson is null || !json.AsSpan().SequenceEqual(_originalJson))
            {
                key.Replace(json, _isCleared);
            }
            else if (_change == Change.Cleared)
            {
                key.Replace(null, isNew: true);
            }
        }

        /// <summary>Throws if a read-only method has changed its object. The change would be lost although the method succeeded.</summary>
        private void ThrowIfChanged()
        {
            if (_value is not null && !IsImmutable && !key._json.Writes(_value, _originalJson)
                && !JsonComparison.AreSame(_originalJson!, key._json.Write(_value), key._json.Type))
            {
                throw CreateReadOnlyException();
            }
        }

        private void ThrowIfReadOnly()
        {
            ThrowIfEnded();
            if (isReadOnly)
            {
                throw CreateReadOnlyException();
            }
        }

        private static InvalidOperationException CreateReadOnlyException() =>
            new(
                "The state cannot be changed by a [ReadOnly] method. Remove [ReadOnly] from the method in the contract, or use another "
                + "method.");

        private void ThrowIfEnded()
        {
            if (_hasEnded)
            {
                throw new InvalidOperationException(
                    "Cannot use the state after its request has ended. Each request receives its own IState, so do not keep it or pass it "
                    + "to background work.");
            }
        }
    }

    private enum Change
    {
        None,
        Assigned,
        Cleared,
    }
}
