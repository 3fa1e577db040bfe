using System.Text.Json;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <content>
/// Support for stored state. Each request that may change the state gets a copy, which replaces the original after the commit.
/// </content>
internal sealed partial class StateInMemory<T>
{
    /// <summary>Why this version cannot read the state; null if the state is readable. Unreadable state is kept unchanged.</summary>
    public string? ReadError => (_current as UnreadableState)?.ToException().Message;

    /// <summary>Whether the stored JSON has members that <typeparamref name="T"/> does not have.</summary>
    public bool HasUnknownMembers => _fullJson is not null;

    /// <summary>Reads state that <see cref="ToJson"/> has written, possibly for another version of its type.</summary>
    /// <param name="key">The key.</param>
    /// <param name="json">Null for no state.</param>
    /// <param name="hasNewerNodes">See <see cref="UnknownMembers.Keep"/>.</param>
    /// <param name="options">How the state is stored; null for the default.</param>
    public static StateInMemory<T> Parse(in DurableKey key, byte[]? json, Func<bool> hasNewerNodes, JsonSerializerOptions? options = null)
    {
        var codec = GetCodec(options);
        if (json is null)
        {
            return new(codec);
        }

        try
        {
            var state = codec.Read(json) ?? throw new JsonException("The stored state is null.");
            return new(codec)
            {
                _current = IsImmutable ? state : codec.Write(state), // as this version writes it, so that changes are detected
                _fullJson = MemberRule.Check(json, codec.Type) ? json : null,
                _hasNewerNodes = hasNewerNodes,
            };
        }
        catch (Exception exception) when (!LackOfMemory.Caused(exception)) // constructors may throw anything
        {
            return new(codec) { _current = new UnreadableState(key, json, codec.Type, exception) };
        }
    }

    /// <summary>Returns a copy, which costs nothing until it is changed.</summary>
    public StateInMemory<T> Copy() => new(_json) { _current = _current, _fullJson = _fullJson, _hasNewerNodes = _hasNewerNodes };

    /// <summary>Whether neither this state nor its copy has changed since the copy was made.</summary>
    public bool IsSameAs(StateInMemory<T> other) => ReferenceEquals(_current, other._current);

    /// <summary>Returns the state as a node would load it. With a converter, that can differ from the assigned object.</summary>
    /// <param name="json">The result of <see cref="ToJson"/>.</param>
    public T GetValueAsStored(byte[] json)
    {
        try
        {
            return _json.Read(json) ?? Read(_current);
        }
        catch (Exception exception) when (_current is T assigned && !LackOfMemory.Caused(exception))
        {
            return assigned; // the next load reports state that cannot be read
        }
    }

    /// <summary>Returns the state as JSON; null if there is none.</summary>
    public byte[]? ToJson() => _fullJson ?? _current switch
    {
        null => null,
        byte[] json => json,
        UnreadableState unreadable => unreadable.Json,
        var state => _json.Write((T)state),
    };
}
