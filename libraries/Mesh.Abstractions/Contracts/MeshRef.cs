using System.Reflection;
using System.Text.Json.Serialization;
using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh;

/// <summary>
/// A typed reference to one key of a service. A reference can be an argument, a result or a part of state. Its JSON is
/// <c>{"service":"cart","key":"anna"}</c>.
/// </summary>
/// <remarks>A service that takes the reference of its own contract in its constructor receives a reference to the current key.</remarks>
/// <typeparam name="T">The contract of the service.</typeparam>
public sealed record MeshRef<T>
    where T : class
{
    /// <summary>Creates a reference to a key of the service that the contract names.</summary>
    /// <param name="key">The key: 1 to 1,024 bytes of UTF-8.</param>
    /// <exception cref="ArgumentException">The key is invalid, or the type is not a contract.</exception>
    public MeshRef(string key)
        : this(service: null, key)
    {
    }

    /// <summary>Creates a reference to a key of a named implementation of the contract.</summary>
    /// <param name="service">The name of the service, or null for the name in the contract's <see cref="MeshServiceAttribute"/>.</param>
    /// <param name="key">The key: 1 to 1,024 bytes of UTF-8.</param>
    /// <exception cref="ArgumentException">The name or the key is invalid, or the type is not a contract.</exception>
    [JsonConstructor]
    public MeshRef(string? service, string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        if (RequestKey.FaultOf(key) is { } error)
        {
            throw new ArgumentException($"Invalid key in a reference to {TypeNames.Of(typeof(T))}: {error}", nameof(key));
        }

        if (service is not null && !NameSyntax.IsValid(service))
        {
            throw new ArgumentException($"Invalid service name in a reference. The name must be {NameSyntax.Description}.", nameof(service));
        }

        Service = service ?? DefaultService
            ?? throw new ArgumentException($"{TypeNames.Of(typeof(T))} is not a service contract. Add [MeshService(\"name\")].", nameof(service));
        Key = key;
    }

    /// <summary>The name of the service.</summary>
    [JsonPropertyName("service")]
    public string Service { get; }

    /// <summary>The key.</summary>
    [JsonPropertyName("key")]
    public string Key { get; }

    /// <summary>The name in the contract's attribute; null if the type has none.</summary>
    internal static string? DefaultService { get; } = typeof(T).GetCustomAttribute<MeshServiceAttribute>(inherit: false)?.Name;

    /// <summary>Returns <c>SERVICE/KEY</c>.</summary>
    public override string ToString() => $"{Service}/{Key}";
}
