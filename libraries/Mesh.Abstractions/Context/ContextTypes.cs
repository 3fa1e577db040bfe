using System.Collections.Frozen;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Mesh.TypedServices;

namespace Mesh.Contracts;

/// <summary>The types that a node accepts in a request context. Thread-safe.</summary>
internal sealed class ContextTypes(IReadOnlyCollection<ContextType> types)
{
    private readonly FrozenDictionary<Type, ContextType> _byType = types.ToFrozenDictionary(type => type.Type);
    private readonly FrozenSet<string> _names = types.Select(type => type.Name).ToFrozenSet();
    private volatile string? _refusal;

    public static ContextTypes None { get; } = new([]);

    /// <summary>Makes <see cref="Get{T}"/> throw with a message, so that no code of this node can set a value.</summary>
    public void Refuse(string message) => _refusal = message;

    /// <exception cref="InvalidOperationException">The type is not registered, or the node refuses request contexts.</exception>
    public ContextType<T> Get<T>()
        where T : class
    {
        if (_refusal is { } refusal)
        {
            throw new InvalidOperationException(refusal);
        }

        return (ContextType<T>?)_byType.GetValueOrDefault(typeof(T)) ?? throw new InvalidOperationException(
            $"{TypeNames.Of(typeof(T))} is not a registered context type. Call mesh.AddContext<{TypeNames.Of(typeof(T))}>() in AddMesh.");
    }

    /// <summary>Returns the type that is registered under a name; null if there is none.</summary>
    public ContextType? Find(string name) => _byType.Values.FirstOrDefault(type => type.Name == name);

    /// <summary>Returns the name of a value that identifies the caller and has no registered type; null if there is none.</summary>
    public string? FindUnknownIdentity(RequestContext context)
    {
        foreach (var value in context.Values)
        {
            if (value.IdentifiesCaller && !_names.Contains(value.Name))
            {
                return value.Name;
            }
        }

        return null;
    }
}

/// <summary>A registered context type.</summary>
internal abstract class ContextType(Type type, string name)
{
    public Type Type => type;

    public string Name => name;

    public abstract JsonTypeInfo JsonType { get; }
}

/// <summary>Writes and reads the values of a registered context type.</summary>
internal sealed class ContextType<T>(string name, bool identifiesCaller, JsonSerializerOptions json) : ContextType(typeof(T), name)
    where T : class
{
    private static readonly bool IsImmutable = Immutability.Of(typeof(T));

    private readonly ValueJson<T> _json = new(json);

    /// <summary>Recent contexts with only this value, by hash. Reusing one also reuses its identity and its deserialized value.</summary>
    private readonly RequestContext?[] _recent = new RequestContext?[512];

    public override JsonTypeInfo JsonType => _json.Type;

    /// <inheritdoc cref="RequestContext.Add"/>
    public RequestContext AddTo(RequestContext? context, T value)
    {
        ArgumentNullException.ThrowIfNull(value);
        var bytes = _json.Write(value, "the request context");
        if (context is not null)
        {
            return RequestContext.Add(context, new(Name, identifiesCaller, bytes));
        }

        var hash = default(HashCode);
        hash.AddBytes(bytes);
        ref var slot = ref _recent[(uint)hash.ToHashCode() % _recent.Length];
        if (Volatile.Read(ref slot) is { } recent && recent.Values[0].Json.SequenceEqual(bytes))
        {
            return recent;
        }

        var created = RequestContext.Add(context: null, new(Name, identifiesCaller, bytes));
        Volatile.Write(ref slot, created);
        return created;
    }

    /// <exception cref="JsonException">The value does not match this version of the type.</exception>
    public T? Read(RequestContext? context)
    {
        if (context?.Find(Name) is not { } value)
        {
            return null;
        }

        if (value.Shared is T shared)
        {
            return shared;
        }

        var read = _json.Read(value.Json, out var isExactMatch);
        if (!isExactMatch)
        {
            MemberRule.Check(value.Json.ToArray(), _json.Type);
        }

        value.Shared = IsImmutable ? read : null;
        return read;
    }
}
