using System.Text.Json;
using Mesh.Faults.Databases;
using Mesh.Faults.Services;

namespace Mesh.Faults.News;

/// <summary>The stored state of publishers and subscribers.</summary>
/// <param name="Newsrooms">The publishers, by key.</param>
/// <param name="Archives">The subscribers that keep all events, by key, which is the topic's key.</param>
/// <param name="Counters">The other subscribers by contract, by key, which is the topic's key.</param>
/// <param name="Readers">The subscribers by request, by key.</param>
internal sealed record StoredNews(
    IReadOnlyDictionary<string, Newsroom> Newsrooms,
    IReadOnlyDictionary<string, NewsArchive> Archives,
    IReadOnlyDictionary<string, NewsReader> Counters,
    IReadOnlyDictionary<string, NewsReader> Readers)
{
    /// <summary>Reads it from the database, not from nodes: what these have only in memory does not count.</summary>
    internal static async Task<StoredNews> ReadAsync(ScenarioDatabase database) => new(
        await ReadAsync<Newsroom>(database, "newsroom").ConfigureAwait(false),
        await ReadAsync<NewsArchive>(database, NewsArchive.Service).ConfigureAwait(false),
        await ReadAsync<NewsReader>(database, NewsReader.ByContract).ConfigureAwait(false),
        await ReadAsync<NewsReader>(database, NewsReader.ByRequest).ConfigureAwait(false));

    private static async Task<Dictionary<string, T>> ReadAsync<T>(ScenarioDatabase database, string service)
    {
        var json = await database.ReadTextAsync(
            $"select coalesce(json_object_agg(key, state)::text, '{{}}') from mesh_state where service = '{service}' and state is not null")
            .ConfigureAwait(false);
        return JsonSerializer.Deserialize<Dictionary<string, T>>(json, JsonSerializerOptions.Web)!;
    }
}
