using System.Text.Json;
using Mesh.Storage;

namespace Mesh.Capabilities;

/// <content>
/// State that is also stored: each request that may change it gets a copy, which replaces the original once it is stored.
/// </content>
internal sealed partial class StateInMemory<T>
{
    /// <summary>Says what does not fit if this version can't read the state, which stays as it is; null if it can.</summary>
    public string? Misfit => (_kept as UnreadableState)?.ToException().Message;

    /// <summary>The stored JSON if it has members that <typeparamref name="T"/> does not have; otherwise null.</summary>
    public byte[]? JsonWithUnknownMembers => _whole;

    /// <summary>Reads state that <see cref="ToJson"/> has written, also in another version of its type.</summary>
    /// <param name="key">The key.</param>
    /// <param name="json">Null for no state.</param>
    /// <param name="hasNewerNodes">See <see cref="UnknownMembers.Keep"/>.</param>
    /// <param name="options">How the state is stored; null for the default.</param>
    public static StateInMemory<T> Of(in DurableKey key, byte[]? json, Func<bool> hasNewerNodes, JsonSerializerOptions? options = null)
    {
        var known = JsonOf(options);
        if (json is null)
        {
            return new(known);
        }

        try
        {
            var state = known.Read(json) ?? throw new JsonException("The stored state is null.");
            return new(known)
            {
                _kept = IsImmutable ? state : known.Write(state), // as this version writes it, so that changes are detected
                _whole = UnknownMembers.AreIn(json, known.Type) ? json : null,
                _hasNewerNodes = hasNewerNodes,
            };
        }
        catch (Exception fault) // constructors may throw anything
        {
            return new(known) { _kept = new UnreadableState(key, json, known.Type, fault) };
        }
    }

    /// <summary>Returns a copy, which costs nothing until it is changed.</summary>
    public StateInMemory<T> Copy() => new(_json) { _kept = _kept, _whole = _whole, _hasNewerNodes = _hasNewerNodes };

    /// <summary>Whether neither this state nor its copy has changed since the copy was made.</summary>
    public bool IsSameAs(StateInMemory<T> other) => ReferenceEquals(_kept, other._kept);

    /// <summary>Returns the state as a node would load it. With a converter, that can differ from the assigned object.</summary>
    /// <param name="json">The result of <see cref="ToJson"/>.</param>
    public T GetValueAsStored(byte[] json)
    {
        try
        {
            return _json.Read(json) ?? Read(_kept);
        }
        catch (Exception) when (_kept is T assigned) // the next load reports state that cannot be read
        {
            return assigned;
        }
    }

    /// <summary>Returns the state as JSON; null if there is none.</summary>
    public byte[]? ToJson() => _whole ?? _kept switch
    {
        null => null,
        byte[] json => json,
        UnreadableState unreadable => unreadable.Json,
        var state => _json.Write((T)state),
    };
}
