using Mesh.Administration;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Tests.Background;

namespace Mesh.Tests.Administration;

public sealed class ParkedSearchTests
{
    [Theory]
    [InlineData("add", null, "delayed named plain")]
    [InlineData("add", 2, "delayed plain")]
    [InlineData("remove", null, "other")]
    [InlineData("$undefer", null, "canceled")]
    [InlineData("ad", null, "")]
    public async Task Find_ByMethod_IncludesMessagesThatWereParkedBeforeTheyWereDue(string method, int? limit, string keys)
    {
        await using var rig = await MailRig.StartAsync();
        var store = rig.Store.Connection.Store;
        var (call, due) = (new StoredCall("add", [.. "{}"u8]), rig.Clock.GetUtcNow().AddDays(1));
        await ParkAsync(store, "plain", call);
        await ParkAsync(store, "delayed", call with { Deferral = new("add", Name: null) { Due = due } });
        await ParkAsync(store, "named", call with { Deferral = new("add", "name") { Due = due } });
        await ParkAsync(store, "other", call with { Deferral = new("remove", "name") { Due = due } });
        await ParkAsync(store, "canceled", Deferral.CreateCancellation("name"));

        var numbers = await new ParkedSearch("account") { Method = method }.FindAsync(store.Archive.Parked, limit, default).ToArrayAsync();

        var found = await store.Archive.Parked.ReadAsync(numbers);
        Assert.Equal(keys, string.Join(' ', found.Select(item => item.Key.Key).Order(StringComparer.Ordinal)));
        Assert.Equal(found.Count, numbers.Length);
    }

    private static async Task ParkAsync(StateStore store, string receiver, StoredCall call)
    {
        var key = new DurableKey("account", receiver);
        var claimed = await store.ClaimAsync(key, default);
        await store.CommitAsync(
            new KeyCommit { Before = new(key, claimed.Claim, claimed.Stored.Version), Sent = [call.ToMessage(key)] }, default);
        await store.PostponeAsync(key, Assert.Single(await store.TakeAsync(key, default)).Name, 1, null, default);
    }
}
