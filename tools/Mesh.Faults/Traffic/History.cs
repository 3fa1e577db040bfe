using System.Globalization;
using Mesh.Faults.Records;

namespace Mesh.Faults.Traffic;

/// <summary>Everything that a load saw.</summary>
/// <param name="Requests">Its requests, in the order in which they ended.</param>
/// <param name="Stalls">When the load itself was stalled and could see no answer.</param>
/// <param name="PerSecond">The rate that was offered; 0 if it is unknown.</param>
/// <param name="From">When the load began, in nanoseconds of the monotonic clock.</param>
/// <param name="To">When it stopped sending.</param>
internal sealed record History(
    IReadOnlyList<RequestRecord> Requests, IReadOnlyList<Span> Stalls, int PerSecond, long From, long To)
{
    private const char Comment = '#';

    /// <summary>The share of its time for which the load was stalled, from 0 to 1.</summary>
    internal double StalledShare => To > From ? (double)new Span(From, To).CoveredBy(Stalls) / (To - From) : 0;

    /// <summary>How long a request took, without the time for which the load itself was stalled.</summary>
    internal TimeSpan TookWithoutStalls(RequestRecord request) => Monotonic.Duration(
        request.Ended - request.Began - Stalls.Sum(stall => stall.Overlap(new(request.Began, request.Ended))));

    /// <summary>Adds the requests of another load that ran beside this one.</summary>
    internal History With(History other) => this with
    {
        Requests = [.. Requests, .. other.Requests],
        Stalls = [.. Stalls, .. other.Stalls],
    };

    /// <summary>The line with the offered rate.</summary>
    internal static string Summary(int perSecond, long from, long to) => $"# offered {perSecond} {from} {to}";

    /// <summary>The line for a stall of the load.</summary>
    internal static string StallLine(Span stall) => $"# stall {stall.From} {stall.To}";

    /// <summary>Parses a history.</summary>
    internal static History Read(IEnumerable<string> lines)
    {
        var requests = new List<RequestRecord>();
        var stalls = new List<Span>();
        var (perSecond, from, to) = (0L, 0L, 0L);
        foreach (var line in lines)
        {
            if (line.Length == 0 || line[0] != Comment)
            {
                requests.Add(RequestRecord.Parse(line));
                continue;
            }

            var numbers = line.Split(' ').Skip(2).Select(word => long.Parse(word, CultureInfo.InvariantCulture)).ToArray();
            if (line.StartsWith("# stall", StringComparison.Ordinal))
            {
                stalls.Add(new(numbers[0], numbers[1]));
            }
            else
            {
                (perSecond, from, to) = (numbers[0], numbers[1], numbers[2]);
            }
        }

        return new(requests, stalls, (int)perSecond, from, to);
    }
}
