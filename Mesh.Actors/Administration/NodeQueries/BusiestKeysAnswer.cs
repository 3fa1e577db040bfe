using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Asks a node for the busiest keys of its services.</summary>
/// <param name="Service">Only this service; null for all.</param>
/// <param name="Count">Number of keys, over all services.</param>
internal sealed record BusiestKeysQuery(string? Service, int Count);

/// <summary>The busiest keys of a node's services.</summary>
/// <param name="Services">The requested services that the node offers; the first
/// <see cref="ServicesAnswer.MaxNames"/> by name.</param>
internal sealed record BusiestKeysAnswer(ImmutableArray<ServiceTraffic> Services)
{
    private const int MaxBytes = 48 * 1024; // of all keys: the names of the services need room too
    private const int BytesPerKey = 104;
    private const int BytesPerChar = 6; // worst case in JSON

    /// <summary>Traffic of each service.</summary>
    public ImmutableArray<ServiceTraffic> Services { get; } = JsonGuard.List(Services);

    public static BusiestKeysAnswer Of(ServiceHosts services, BusiestKeysQuery question)
    {
        ServiceTraffic[] all =
        [
            .. services.All
                .Where(host => question.Service is null || host.Definition.Name == question.Service)
                .OrderBy(host => host.Definition.Name, StringComparer.Ordinal)
                .Take(ServicesAnswer.MaxNames)
                .Select(host => ServiceTraffic.Of(host.Definition.Name, host.Traffic.Top(question.Count))),
        ];
        var chosen = all
            .SelectMany((service, index) => service.Keys.Select(key => (Index: index, Key: key)))
            .OrderByDescending(one => one.Key.PerSecond)
            .Take(question.Count);
        var keys = all.Select(_ => ImmutableArray.CreateBuilder<KeyRate>()).ToArray();
        var bytes = 0;
        foreach (var (index, key) in chosen)
        {
            bytes += BytesPerKey + (BytesPerChar * key.Key.Length);
            if (bytes > MaxBytes)
            {
                break;
            }

            keys[index].Add(key);
        }

        return new([.. all.Select((service, index) => service with { Keys = keys[index].ToImmutable() })]);
    }
}

/// <summary>Recent traffic of one service on a node.</summary>
/// <param name="Service">The service's name.</param>
/// <param name="PerSecond">Requests with a key, per second.</param>
/// <param name="Keys">Its busiest keys, busiest first.</param>
internal sealed record ServiceTraffic(string Service, double PerSecond, ImmutableArray<KeyRate> Keys)
{
    /// <summary>The busiest keys.</summary>
    public ImmutableArray<KeyRate> Keys { get; init; } = JsonGuard.List(Keys);

    private const int NoteworthyCommitWaitsPerSecond = 10;

    // Shorter intervals give no meaningful rate.
    private static readonly TimeSpan MinSpan = TimeSpan.FromSeconds(1);

    public static ServiceTraffic Of(string service, BusiestOfService busiest)
    {
        var seconds = (busiest.Span < MinSpan ? MinSpan : busiest.Span).TotalSeconds;
        return new(
            service,
            busiest.Total / seconds,
            [
                .. busiest.Keys.Select(one => new KeyRate(one.Key, one.Count / seconds, (one.Count - one.Error) / seconds)
                {
                    WaitsForCommits = busiest.CommitWaits
                        .Any(waits => waits.Key == one.Key && (waits.Count - waits.Error) / seconds >= NoteworthyCommitWaitsPerSecond),
                }),
            ]);
    }
}

/// <summary>Request rate of one key.</summary>
/// <param name="Key">The key.</param>
/// <param name="PerSecond">Upper bound of its requests per second.</param>
/// <param name="AtLeast">Lower bound: the counts come from a sketch that has no room for all keys.</param>
internal sealed record KeyRate(string Key, double PerSecond, double AtLeast)
{
    /// <summary>Whether calls to the key often wait for the commits of other calls, which they could share.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool WaitsForCommits { get; init; }
}
