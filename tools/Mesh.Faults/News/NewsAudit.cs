using Mesh.Faults.Checking;
using Mesh.Faults.Services;

namespace Mesh.Faults.News;

/// <summary>Compares what callers were told with what subscribers have when no message is left. Pure.</summary>
/// <remarks>The archive of a topic's key is compared with the calls, event by event, and each other subscriber with the archive.</remarks>
internal static class NewsAudit
{
    /// <summary>Each acknowledged event took effect once in each subscriber, a refused one in none, any other in all or in none.</summary>
    internal const string Once = "events";

    /// <summary>Each subscriber got the numbers of a topic's key without gaps, and the events of each publisher in their order.</summary>
    internal const string Order = "order";

    /// <summary>Returns what is wrong.</summary>
    /// <param name="publications">All calls that publish.</param>
    /// <param name="readers">The keys that have subscribed to all keys of the topic before the first of these.</param>
    /// <param name="stored">What the database has.</param>
    internal static IEnumerable<Violation> Violations(
        IEnumerable<Publication> publications, IReadOnlyCollection<string> readers, StoredNews stored)
    {
        foreach (var channel in publications.GroupBy(publication => publication.Channel))
        {
            var archived = stored.Archives.GetValueOrDefault(channel.Key, new()).Items;
            foreach (var fault in FaultsOf(channel, [.. archived.Select(item => item.Value)], stored.Newsrooms))
            {
                yield return new(Once, $"{channel.Key}: {fault}");
            }

            var wanted = archived.Aggregate(new NewsIntake(), (intake, item) => intake.With(item.Number, item.Value));
            var subscribers = readers.Select(key => (key, IntakeOf(stored.Readers, key, channel.Key)))
                .Prepend((NewsReader.ByContract, IntakeOf(stored.Counters, channel.Key, channel.Key)))
                .Prepend((NewsArchive.Service, wanted));
            foreach (var (name, got) in subscribers)
            {
                if ((got.Count, got.Sum) != (wanted.Count, wanted.Sum))
                {
                    yield return new(Once, $"the {got.Count} events of {channel.Key} in {name} are not the {wanted.Count} of the archive");
                }

                if (got.OutOfTurn > 0)
                {
                    yield return new(Order, $"{got.OutOfTurn} of {got.Count} events of {channel.Key} came to {name} out of turn");
                }
            }
        }
    }

    private static NewsIntake IntakeOf(IReadOnlyDictionary<string, NewsReader> readers, string key, string channel) =>
        readers.GetValueOrDefault(key)?.Channels.GetValueOrDefault(channel) ?? new();

    /// <summary>Compares the archive of one key of the topic with its calls, and with what its publishers have stored.</summary>
    private static IEnumerable<string> FaultsOf(
        IGrouping<string, Publication> calls, NewsItem[] archived, IReadOnlyDictionary<string, Newsroom> newsrooms)
    {
        var byCall = archived.ToLookup(item => item.Call, item => item.Number);
        foreach (var call in calls)
        {
            long[] found = [.. byCall[call.Call].Order()];
            var last = call.Last ?? found.LastOrDefault();
            long[] wanted = last == 0 ? [] : [.. Enumerable.Range(1, call.Count).Select(nth => last - call.Count + nth)];
            if (!found.SequenceEqual(wanted))
            {
                yield return $"{call.Call} has the events [{string.Join(' ', found)}], and not [{string.Join(' ', wanted)}]";
            }
        }

        foreach (var publisher in newsrooms.Keys.Union(archived.Select(item => item.Publisher)))
        {
            var published = newsrooms.GetValueOrDefault(publisher)?.Published.GetValueOrDefault(calls.Key) ?? 0;
            if (archived.Count(item => item.Publisher == publisher) is var came && came != published)
            {
                yield return $"{publisher} has published {published} events, and {came} came";
            }
        }
    }
}
