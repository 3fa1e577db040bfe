using System.Collections;
using Microsoft.Extensions.Logging;

namespace Mesh.Telemetry;

/// <summary>The logging scope of a request to a typed service. Nothing is formatted unless a line is logged.</summary>
/// <param name="service">The service's name.</param>
/// <param name="key">The key; null for a request without one.</param>
/// <param name="method">The method's name.</param>
internal sealed class RequestLogScope(string service, string? key, string method) : IReadOnlyList<KeyValuePair<string, object?>>
{
    public string Service => service;

    public string? Key => key;

    public string Method => method;

    public int Count => 3;

    // The prefix keeps the names apart from those of the application's own scopes and message templates.
    public KeyValuePair<string, object?> this[int index] => index switch
    {
        0 => new("MeshService", service),
        1 => new("MeshKey", key),
        2 => new("MeshMethod", method),
        _ => throw new ArgumentOutOfRangeException(nameof(index)),
    };

    /// <summary>Returns the innermost request scope; null outside of a request.</summary>
    public static RequestLogScope? Find(IExternalScopeProvider? scopes)
    {
        RequestLogScope? found = null;
        scopes?.ForEachScope((scope, _) => found = scope as RequestLogScope ?? found, state: (object?)null);
        return found;
    }

    /// <summary>Appends the current request scope, if there is one, to the message of a text log.</summary>
    public static string AppendTo(string message, IExternalScopeProvider? scopes) =>
        Find(scopes) is { } scope ? $"{message} [{scope}]" : message;

    public IEnumerator<KeyValuePair<string, object?>> GetEnumerator()
    {
        for (var index = 0; index < Count; index++)
        {
            yield return this[index];
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    public override string ToString() => $"service={service} key={key} method={method}";
}
