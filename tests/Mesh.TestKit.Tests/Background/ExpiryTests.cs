using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

public sealed class ExpiryTests(ITestOutputHelper output) : ClusterTest(output)
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Fact]
    public async Task ExpireAfter_KeyIsUnchanged_DeletesItWithItsSubscriptions()
    {
        await using var cluster = await StartMembersAsync(members => members.ExpireAfter = 3 * Day);
        var (idle, active) = (cluster.Get<IMembers>("idle"), cluster.Get<IMembers>("active"));
        foreach (var member in new[] { idle, active })
        {
            await member.Rename("first");
            await member.Follow(["news"]);
        }

        Clock.Advance(2 * Day);
        await active.Rename("second");
        Assert.Equal("first", (await idle.Show()).Name);
        Clock.Advance(2 * Day);

        await WaitUntilAsync(async () => await idle.Show() == new Profile());
        await cluster.Get<IMembers>("editor").Announce("news");
        await WaitUntilAsync(async () => (await active.Show()).Announcements == 1);
        await cluster.Settle();
        Assert.Equal((new Profile(), "second"), (await idle.Show(), (await active.Show()).Name));
    }

    [Fact]
    public async Task ExpireAfter_TopicKeys_DeletesOnlyThoseWithoutSubscribers()
    {
        await using var cluster = await StartMembersAsync(_ => { }, "mesh.services.mesh-topics.expire-after = 1d");
        var (anna, ben) = (cluster.Get<IMembers>("anna"), cluster.Get<IMembers>("ben"));
        await anna.Follow(["kept"]);
        await anna.Announce("unheard");
        await anna.Announce("kept");
        await WaitUntilAsync(async () => (await anna.Show()).Announcements == 1);
        await cluster.Settle();

        Clock.Advance(2 * Day);

        await WaitUntilAsync(async () => !await HasRowAsync(cluster, "announced/unheard"));
        await ben.Follow(["unheard"]);
        await ben.Announce("unheard");
        await ben.Announce("kept");
        await WaitUntilAsync(async () => (await anna.Show()).Announcements == 2 && (await ben.Show()).Announcements == 1);
        Assert.Equal((2, 1), ((await anna.Show()).LastNumber, (await ben.Show()).LastNumber));
    }

    [Fact]
    public async Task ForgetAfter_StateIsStored_WarnsAndDeletesNothing()
    {
        await using var cluster = await StartMembersAsync(members => members.ForgetAfter = TimeSpan.FromMinutes(30));
        await cluster.Get<IMembers>("anna").Rename("Anna");

        Clock.Advance(Day);

        Assert.Equal("Anna", (await cluster.Get<IMembers>("anna").Show()).Name);
        Assert.True(IsLogged("Setting has no effect", "mesh.services.members.forget-after", "expire-after"));
    }

    /// <summary>Asks a topic key for its last event number, as a listener does. The answer begins with zero if the key has no state.</summary>
    private static async Task<bool> HasRowAsync(MeshTestCluster cluster, string topicKey)
    {
        byte[] call = [1, 6, .. "replay{}"u8];
        var result = await cluster.Client.SendAsync("mesh-topics", topicKey, call);
        return BitConverter.ToInt64(result.Payload.Span) != 0;
    }

    private Task<MeshTestCluster> StartMembersAsync(Action<ServiceSettings> settings, string hocon = "") =>
        StartAsync(mesh => mesh.AddService<IMembers, MembersService>(settings), hocon);
}
