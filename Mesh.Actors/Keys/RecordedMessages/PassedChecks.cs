using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.IO.Hashing;
using System.Text;
using System.Text.Json;

namespace Mesh.Keys;

/// <summary>
/// The checks that a message or an event from outside a key has passed. The node that delivers the message runs each of its own checks
/// that is not listed, so a sender with fewer checks gains nothing. Immutable.
/// </summary>
/// <remarks>
/// A stored format: a JSON array with <c>"authorize"</c> and a hash of the class name of each send filter.
/// A filter does not run twice, because it may count sends, or depend on the sender's HTTP request. A renamed class counts as
/// another filter, so it runs on the waiting messages. Any process lists its filters, but only a node lists authorization.
/// </remarks>
internal sealed class PassedChecks
{
    private const string Authorization = "authorize";

    private static readonly ConcurrentDictionary<Type, string> FilterNames = new();

    private readonly ImmutableArray<string> _names;

    private PassedChecks(ImmutableArray<string> names) => _names = names;

    public static PassedChecks None { get; } = new([]);

    /// <summary>Whether a node has evaluated the <c>[Authorize]</c> attributes of the receiver's class.</summary>
    public bool HasAuthorization => _names.Contains(Authorization);

    /// <summary>Whether any send filter has checked the message.</summary>
    public bool HasFilters => _names.Any(name => name != Authorization);

    /// <exception cref="InvalidOperationException">The JSON is not an array of strings.</exception>
    public static PassedChecks Parse(JsonElement json) => new([.. json.EnumerateArray().Select(name => name.GetString() ?? "")]);

    public PassedChecks WithAuthorization() => new(_names.Add(Authorization));

    public PassedChecks WithFilters(IMeshSendFilter[] filters) =>
        filters.Length == 0 ? this : new([.. _names.Union(filters.Select(GetName))]);

    /// <summary>Returns the filters that have not checked the message.</summary>
    public IMeshSendFilter[] FindMissing(IMeshSendFilter[] filters) => Array.FindAll(filters, filter => !_names.Contains(GetName(filter)));

    public byte[] ToJson() => Encoding.UTF8.GetBytes($"[{string.Join(',', _names.Select(name => $"\"{JsonEncodedText.Encode(name)}\""))}]");

    /// <summary><see cref="Type.FullName"/> would contain the assembly versions of type arguments.</summary>
    private static string GetName(IMeshSendFilter filter) => FilterNames.GetOrAdd(
        filter.GetType(), static type => Convert.ToHexStringLower(XxHash64.Hash(Encoding.UTF8.GetBytes(type.ToString()))));
}
