using Mesh.Storage;

namespace Mesh;

/// <summary>Finds and changes the parked messages of a service in one call, for tests that have only a few.</summary>
internal static class ParkedMessageExtensions
{
    public static async Task<IReadOnlyList<MessageItem>> ListParkedAsync(this StateStore store, string service) =>
        await store.Work!.ReadAsync(await FindAsync(store, service));

    public static async Task<int> RetryParkedAsync(this StateStore store, string service) =>
        await store.Work!.ChangeAsync(service, MessageChange.RetryParked, await FindAsync(store, service), DateTimeOffset.UnixEpoch);

    public static async Task<int> DropParkedAsync(this StateStore store, string service) =>
        await store.Work!.ChangeAsync(service, MessageChange.DeleteParked, await FindAsync(store, service), DateTimeOffset.UnixEpoch);

    private static async Task<long[]> FindAsync(StateStore store, string service) =>
        [.. (await store.Work!.FindParkedAsync(service, from: "", limit: 1_000)).Select(place => place.Number)];
}
