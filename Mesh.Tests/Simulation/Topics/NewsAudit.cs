using System.Text.Json;
using Mesh.Storage;
using Mesh.Storage.Memory;
using Mesh.TypedServices;

namespace Mesh.Tests.Simulation.Topics;

/// <summary>What must be true when every request has succeeded and no message waits, whatever has failed.</summary>
/// <param name="tables">What the database has.</param>
/// <param name="callers">What was asked for.</param>
/// <param name="overtaken">The keys that had a parked message: others overtake that.</param>
internal sealed class NewsAudit(MemoryTables tables, NewsCallers callers, IReadOnlySet<string> overtaken)
{
    public IEnumerable<string> Faults(IEnumerable<string> desks) => desks.SelectMany(FaultsOf);

    private IEnumerable<string> FaultsOf(string desk)
    {
        var all = Got("desk", desk);
        var reports = callers.Reports.Index().Where(report => report.Item.Desk == desk).ToArray();
        if (!all.Select(news => news.Value.Request).Order().SequenceEqual(reports.Select(report => report.Index)))
        {
            yield return $"not once: {desk} has got {Show(all)} of the reports {string.Join(' ', reports.Select(report => report.Index))}";
            yield break;
        }

        if (!all.Select(news => news.Number).SequenceEqual(Enumerable.Range(1, all.Length).Select(number => (long)number)))
        {
            yield return $"out of order: {desk} has got {Show(all)}";
        }

        foreach (var agency in reports.Select(report => report.Item.Agency).Distinct())
        {
            var sent = Got("agency", agency).Where(news => news.Key == desk).Select(news => news.Value).ToArray();
            if (!all.Select(news => news.Value).Where(sent.Contains).SequenceEqual(sent))
            {
                yield return $"out of order: {agency} has published {string.Join(' ', sent.Select(news => news.Request))}, not {Show(all)}";
            }
        }

        foreach (var (follower, (_, first)) in callers.Followers.Where(follower => follower.Value.Desk == desk))
        {
            var got = Got("follower", follower);
            var owed = all.SkipWhile(news => news.Value.Request < first).Count();
            if (got.Length < owed || !got.OrderBy(news => news.Number).SequenceEqual(all.TakeLast(got.Length).OrderBy(news => news.Number)))
            {
                yield return $"not once: {follower} has subscribed before report {first}, and got {Show(got)} of {Show(all)}";
            }
            else if (!got.SequenceEqual(all.TakeLast(got.Length)))
            {
                yield return $"out of order: {follower} has got {Show(got)}";
            }
        }
    }

    private static string Show(MeshEvent<News>[] events) => string.Join(' ', events.Select(news => $"{news.Number}:{news.Value.Request}"));

    private MeshEvent<News>[] Got(string service, string key)
    {
        var got = tables.Read(new DurableKey(service, key))?.Stored.State is { } json
            ? JsonSerializer.Deserialize<NewsLog>(json, ContractJson.Options)!.Events
            : [];
        return overtaken.Contains(key) ? [.. got.OrderBy(news => news.Number)] : [.. got];
    }
}
