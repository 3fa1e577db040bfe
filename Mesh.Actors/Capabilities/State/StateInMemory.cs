using System.Runtime.CompilerServices;
using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh.Capabilities;

/// <summary>A key's state in the memory of its node.</summary>
/// <remarks>
/// One request at a time changes it, and others read it meanwhile. So none gets an object that another could change: immutable state is
/// shared, and any other is kept as JSON, from which each request gets an object of its own.
/// </remarks>
internal sealed partial class StateInMemory<T> : KeyState
    where T : class, new()
{
    private static readonly bool IsImmutable = Immutability.Of(typeof(T));
    private static readonly ConditionalWeakTable<JsonSerializerOptions, ValueJson<T>> Known = [];

    private readonly ValueJson<T> _json;
    private volatile object? _kept; // a T or, unless that is immutable, a byte[]; an UnreadableState; null for no state
    private byte[]? _whole; // what is stored, if it has members that T does not have: then only Clear leaves no state
    private Func<bool> _hasNewerNodes = static () => false;

    /// <summary>Creates the state of a key that has none.</summary>
    /// <param name="json">JSON options for the state; null for the default.</param>
    public StateInMemory(JsonSerializerOptions? json = null)
        : this(JsonOf(json))
    {
    }

    private StateInMemory(ValueJson<T> json) => _json = json;

    public override bool IsEmpty => _kept is null;

    public override RequestState Begin(bool isReadOnly, UnitOfWork? work = null) => new Access(this, isReadOnly, work);

    /// <summary>Reads the first bytes of the state, which brings it into the processor's cache.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)] // or the read is dropped, since nobody uses its result
    public bool Prefetch() => _kept is byte[];

    private static ValueJson<T> JsonOf(JsonSerializerOptions? json) => Known.GetValue(json ?? ContractJson.Options, static json => new(json));

    private T Read(object? kept) => kept switch
    {
        null => new T(),
        byte[] json => _json.Read(json),
        UnreadableState unreadable => throw unreadable.ToException(),
        var state => (T)state,
    };

    /// <summary>Replaces the state.</summary>
    /// <param name="state">A T or, unless that is immutable, its JSON; null for no state.</param>
    /// <param name="isNew">Whether the previous state was cleared, including its unknown members.</param>
    private void Replace(object? state, bool isNew)
    {
        var whole = state is null || isNew || _whole is null
            ? null
            : UnknownMembers.Keep(_whole, state as byte[] ?? _json.Write((T)state), _json.Type, _hasNewerNodes);
        (_kept, _whole) = (state, whole);
    }

    private sealed class Access(StateInMemory<T> key, bool isReadOnly, UnitOfWork? work) : RequestState, IState<T>
    {
        private T? _value;
        private byte[]? _given; // the JSON of the object that the service got, if it may change that; null once another one is assigned
        private Change _change;
        private bool _isCleared;
        private bool _hasEnded;

        public T Value
        {
            get
            {
                ThrowIfEnded();
                return _value ??= Give();
            }

            set
            {
                ArgumentNullException.ThrowIfNull(value);
                ThrowIfReadOnly();
                (_value, _given, _change) = (value, null, Change.Assigned);
            }
        }

        public void Clear()
        {
            ThrowIfReadOnly();
            (_value, _given, _change, _isCleared) = (null, null, Change.Cleared, true);
            work?.OnStateCleared();
        }

        public void DeleteKey()
        {
            Clear();
            work?.OnKeyDeleted();
        }

        public override void Accept()
        {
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

        private T Give()
        {
            var kept = _change == Change.Cleared ? null : key._kept; // a writer may replace it meanwhile
            var value = key.Read(kept);
            if (!IsImmutable)
            {
                _given = kept as byte[] ?? key._json.Write(value);
            }

            return value;
        }

        /// <summary>
        /// Keeps what the service assigned, or changed in the object that it got. If it only read, nothing is kept in memory.
        /// </summary>
        private void AcceptJson(byte[] json)
        {
            if (_given is null || !json.AsSpan().SequenceEqual(_given))
            {
                key.Replace(json, _isCleared);
            }
            else if (_change == Change.Cleared)
            {
                key.Replace(null, isNew: true);
            }
        }

        /// <summary>Detects a change in the object that a reader got: it would be lost, although the method has succeeded.</summary>
        private void ThrowIfChanged()
        {
            if (_value is not null && !IsImmutable && !key._json.Writes(_value, _given)
                && !JsonComparison.AreSame(_given!, key._json.Write(_value), key._json.Type))
            {
                throw ChangedByReader();
            }
        }

        private void ThrowIfReadOnly()
        {
            ThrowIfEnded();
            if (isReadOnly)
            {
                throw ChangedByReader();
            }
        }

        private static InvalidOperationException ChangedByReader() =>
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
