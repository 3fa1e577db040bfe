using Mesh.Keys;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

public sealed class DeleteKeyTests(ITestOutputHelper output) : ClusterTest(output)
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Fact]
    public async Task DeleteKey_KeyHasReminders_CancelsThoseSetBeforeAndKeepsThoseSetAfter()
    {
        await using var cluster = await StartJobsAsync(_ => { });
        var jobs = cluster.Get<IJobs>("anna");
        await jobs.Run("first");
        await jobs.Schedule("digest", TimeSpan.FromDays(1));

        await jobs.Delete(thenSchedule: "farewell");

        Clock.Advance(TimeSpan.FromDays(2));
        await AdvanceUntilAsync(TimeSpan.FromSeconds(1), () => Work.Started.Contains("farewell"));
        await WaitUntilAsync(async () => !(await jobs.GetFinished()).IsEmpty);
        Assert.Equal(["farewell"], await jobs.GetFinished());
    }

    [Theory]
    [InlineData("")]
    [InlineData("mesh.state.store = memory")]
    public async Task DeleteKey_KeyHasSubscriptions_EndsThemUnlessTheRequestFails(string hocon)
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<IMembers, MembersService>(), hocon);
        var (anna, ben, editor) = (cluster.Get<IMembers>("anna"), cluster.Get<IMembers>("ben"), cluster.Get<IMembers>("editor"));
        foreach (var member in new[] { anna, ben })
        {
            await member.Rename("member");
            await member.Follow(["news", "sport"]);
        }

        await anna.Delete(thenFollow: "sport");
        await Assert.ThrowsAsync<MeshException>(async () => await ben.DeleteAndFail());
        await editor.Announce("news");
        await WaitUntilAsync(async () => (await ben.Show()).Announcements == 1);
        await editor.Announce("sport"); // arrives after the first event, if that was sent to anna

        await WaitUntilAsync(async () => (await anna.Show()).Announcements > 0 && (await ben.Show()).Announcements == 2);
        await cluster.Settle();
        Assert.Equal(new Profile { Announcements = 1, LastNumber = 1 }, await anna.Show());
    }

    [Fact]
    public async Task DeleteKey_KeyHasMovedToAnotherNode_StillKnowsItsSubscriptions()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<IMembers, MembersService>(), nodes: 2);
        var (anna, ben) = (cluster.Get<IMembers>("anna"), cluster.Get<IMembers>("ben"));
        await anna.Follow(["news"]);
        await ben.Follow(["news"]);
        await cluster.KillOwnerOf<IMembers>("anna");

        await anna.Delete();
        await ben.Announce("news");

        await WaitUntilAsync(async () => (await ben.Show()).Announcements == 1);
        await cluster.Settle();
        Assert.Equal(new Profile(), await anna.Show());
    }

    [Theory]
    [InlineData(false, RequestMessages.MaxMessages + 1)]
    [InlineData(true, 1_001)]
    public async Task DeleteKeyOrExpiry_ManySubscriptions_EndsTheNewest(bool expires, int count)
    {
        // Each subscription and its end need a commit of a topic key. That takes over a minute on a slow machine that runs other tests.
        await using var cluster = await StartAsync(
            mesh => mesh.AddService<IMembers, MembersService>(members => members.ExpireAfter = Day), timeout: TimeSpan.FromMinutes(5));
        string[] channels = [.. Enumerable.Range(0, count).Select(number => $"channel-{number}")];
        var (anna, ben) = (cluster.Get<IMembers>("anna"), cluster.Get<IMembers>("ben"));
        await anna.Rename("Anna");
        await anna.Follow(channels[..^1]);
        await anna.Follow([channels[^1]]);

        if (expires)
        {
            Clock.Advance(2 * Day);
        }
        else
        {
            await anna.Delete(thenFollow: "other");
        }

        await WaitUntilAsync(async () => await anna.Show() == new Profile());
        await cluster.WaitUntilIdleAsync();
        await ben.Follow([channels[^1]]);
        await ben.Announce(channels[^1]);
        await cluster.WaitUntilIdleAsync();

        Assert.Equal((new Profile(), 1), (await anna.Show(), (await ben.Show()).Announcements));
    }

    [Fact]
    public async Task Subscribe_BeyondTheLimit_FailsTheRequestAndNamesTheRemedy()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<IMembers, MembersService>());
        var length = 900 + "announced/".Length;
        string[] channels = [.. Enumerable.Range(0, (KeySubscriptions.MaxBytes / length) + 1).Select(number => $"{number}".PadRight(900, 'x'))];
        var anna = cluster.Get<IMembers>("anna");
        foreach (var batch in channels[..^1].Chunk(500))
        {
            await anna.Follow(batch);
        }

        await anna.Follow([channels[0]]);
        await Assert.ThrowsAsync<MeshException>(async () => await anna.Follow([channels[^1]]));
        await anna.Announce(channels[^1]);
        await cluster.WaitUntilIdleAsync();

        Assert.Equal(new Profile(), await anna.Show());
        Assert.True(IsLogged("Cannot subscribe", "several keys"));
    }

    [Fact]
    public async Task FakeState_DeleteKey_RecordsTheCall()
    {
        var state = new FakeState<Profile>(new() { Name = "Anna" });

        await new MembersService(state, new FakeEvents("anna")).Delete(thenFollow: null);

        Assert.Equal((true, new Profile()), (state.IsKeyDeleted, state.Value));
    }
}
