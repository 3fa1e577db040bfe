using System.Globalization;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>A request that has no answer yet. Its value waits among the signals. A stored format.</summary>
/// <param name="Id">Begins with the time of its arrival, so that the stored answers are ordered by age.</param>
internal sealed record OpenRequest(string Id)
{
    /// <summary>The name of the collection with the answers that callers fetch, as <see cref="OperationOutcome"/> by their IDs.</summary>
    public const string Collection = "answers";

    /// <summary>The workflow that awaits the answer; null if the request is a call or a one-way message.</summary>
    public ReplyAddress? ReplyTo { get; init; }

    /// <summary>Whether the request is a call, whose caller fetches the answer.</summary>
    public bool IsCall { get; init; }

    /// <summary>Returns the start of the IDs of the requests that arrive at a time.</summary>
    public static string GetIdPrefix(DateTimeOffset time) => time.ToUnixTimeMilliseconds().ToString("x12", CultureInfo.InvariantCulture);
}

/// <summary>The method's answer to a request.</summary>
internal sealed record RequestAnswer(string Id, OperationOutcome Outcome);
