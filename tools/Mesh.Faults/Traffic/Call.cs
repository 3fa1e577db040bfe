namespace Mesh.Faults.Traffic;

/// <summary>A call of a typed service.</summary>
/// <param name="Service">The service.</param>
/// <param name="Key">The key, which needs no escaping.</param>
/// <param name="Method">The method.</param>
/// <param name="Arguments">An object with the arguments.</param>
internal sealed record Call(string Service, string Key, string Method, object Arguments)
{
    /// <summary>The id of the request, by which nodes know it when it comes again; null for a method that only reads.</summary>
    internal string? Id { get; init; }

    /// <summary>Which gateway to try first; 0 or more.</summary>
    internal int Turn { get; init; }

    /// <summary>What its caller waits for before it makes the call again; null for a short pause.</summary>
    internal Task? RepeatAfter { get; init; }

    /// <summary>When its caller gives up, who then does not make the call again; null for one who waits, and does.</summary>
    internal TimeSpan? GiveUpAfter { get; init; }

    /// <summary>The deadline of each attempt; null for the longest that nodes allow.</summary>
    internal TimeSpan? Deadline { get; init; }

    /// <summary>Returns the query of a service. A query has no key and no method.</summary>
    internal static Call Query(string service, object query) => new(service, Key: "", Method: "", query);

    internal string Path => Method.Length == 0 ? $"/v1/queries/{Service}" : $"/v1/services/{Service}/{Key}/{Method}";
}
