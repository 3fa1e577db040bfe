using System.Collections.Immutable;

namespace Mesh.Faults.Traffic;

/// <summary>What a load sends.</summary>
/// <param name="Gateways">The gateways, in turn.</param>
/// <param name="PerSecond">Requests per second, whether or not earlier ones were answered; at least 1.</param>
/// <param name="Services">The services, in turn. One that is listed twice gets twice the share.</param>
/// <param name="History">The file to write.</param>
internal sealed record LoadOptions(
    ImmutableArray<Uri> Gateways, int PerSecond, ImmutableArray<string> Services, string History)
{
    /// <summary>The distance between the first request numbers of two loads of a run.</summary>
    internal const long NumbersPerLoad = 100_000_000;

    /// <summary>How many keys take turns.</summary>
    internal int Keys { get; init; } = 1_000;

    /// <summary>How many of a hundred requests are marked as idempotent.</summary>
    internal int IdempotentPercent { get; init; } = 100;

    /// <summary>The deadline of each request.</summary>
    internal TimeSpan Deadline { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The number of the first request; at least 1. Two loads of a run use different numbers.</summary>
    internal long First { get; init; } = 1;

    /// <summary>Whether each request has an id, so that nodes remember it.</summary>
    internal bool RequestIds { get; init; }

    /// <summary>The size of each payload in bytes, which is at least the length of its number.</summary>
    internal int PayloadBytes { get; init; }

    /// <summary>A word after the number, for services that read it.</summary>
    internal string Word { get; init; } = "";

    /// <summary>How long to send; null to send until stopped.</summary>
    internal TimeSpan? For { get; init; }

    /// <summary>Derives a request from its number.</summary>
    internal PlannedRequest Plan(long number)
    {
        var mixed = Mix(number);
        return new(
            number,
            Services[(int)(number % Services.Length)],
            $"key-{number / Services.Length % Keys}",
            mixed % 100 < IdempotentPercent,
            mixed / 100);
    }

    /// <summary>Mixes the number, so that service, key, kind and gateway do not correlate.</summary>
    private static int Mix(long number) => (int)(((ulong)number * 0x9E37_79B9_7F4A_7C15UL) >> 33);
}

/// <summary>A request to send.</summary>
/// <param name="Number">Its number.</param>
/// <param name="Service">The service.</param>
/// <param name="Key">The key.</param>
/// <param name="Idempotent">Whether it is marked as idempotent.</param>
/// <param name="Turn">Which gateway to try first; 0 or more.</param>
internal readonly record struct PlannedRequest(long Number, string Service, string Key, bool Idempotent, int Turn);
