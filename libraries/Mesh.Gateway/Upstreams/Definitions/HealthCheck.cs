namespace Mesh.Upstreams;

/// <summary>How the instances of an upstream are probed; the <c>check</c> section.</summary>
internal sealed record HealthCheck
{
    /// <summary>Whether instances are probed; if not, only requests show their health.</summary>
    public required bool Enabled { get; init; }

    /// <summary>The path requested with <c>GET</c>; begins with a slash.</summary>
    public required string Path { get; init; }

    /// <summary>The time between two probes by one node, randomized by up to 10 %.</summary>
    public required TimeSpan Interval { get; init; }

    /// <summary>How long an answer may take.</summary>
    public required TimeSpan Timeout { get; init; }

    /// <summary>
    /// While requests are outstanding, how long an instance may stay silent after a probe before it is suspect.
    /// </summary>
    public required TimeSpan SuspectAfter { get; init; }

    /// <summary>The statuses that count as healthy.</summary>
    public required StatusRange Status { get; init; }

    /// <summary>A text that the body must contain; empty accepts any body.</summary>
    public required string Body { get; init; }

    /// <summary>Consecutive bad answers that make an instance suspect; at least 1.</summary>
    public required int UnhealthyAfter { get; init; }

    /// <summary>Consecutive good answers that make it healthy again; at least 1.</summary>
    public required int HealthyAfter { get; init; }

    /// <summary>How many nodes probe each instance; at least 1.</summary>
    public required int Probers { get; init; }
}

/// <summary>An inclusive range of HTTP statuses.</summary>
internal readonly record struct StatusRange(int First, int Last)
{
    /// <summary>Whether a status is in the range.</summary>
    public bool Contains(int status) => status >= First && status <= Last;

    /// <summary>Parses <c>200</c> or <c>200-299</c>; null for anything else.</summary>
    public static StatusRange? Parse(string text) => text.Split('-') switch
    {
        [var one] when StatusOf(one) is { } status => new(status, status),
        [var first, var last] when StatusOf(first) is { } from && StatusOf(last) is { } to && from <= to => new(from, to),
        _ => null,
    };

    /// <inheritdoc/>
    public override string ToString() => First == Last ? $"{First}" : $"{First}-{Last}";

    private static int? StatusOf(string text) =>
        text.Length == 3 && text.All(char.IsAsciiDigit) && text[0] is >= '1' and <= '5'
            ? ((text[0] - '0') * 100) + ((text[1] - '0') * 10) + (text[2] - '0')
            : null;
}
