using Mesh.Storage;

namespace Mesh;

/// <summary>Finds and uses parked messages in one call, for tests that have only a few.</summary>
internal static class ParkedMessageExtensions
{
    public static async Task<IReadOnlyList<MessageItem>> ListParkedAsync(this IStateArchive archive, string? service, long after, int most)
    {
        var numbers = await FindAsync(archive, service);
        return await archive.Parked.ReadAsync([.. numbers.Where(number => number > after).Order().Take(most)]);
    }

    public static async Task<int> RetryAsync(this IStateArchive archive, string? service, long? seq) =>
        await archive.Parked.RetryAsync(seq is null ? await FindAsync(archive, service) : [seq.Value]);

    public static async Task<bool> DropAsync(this IStateArchive archive, long seq) => await archive.Parked.DropAsync([seq]) > 0;

    private static ValueTask<long[]> FindAsync(IStateArchive archive, string? service) =>
        archive.Parked.FindAsync(new(service), long.MaxValue, default).ToArrayAsync();
}
