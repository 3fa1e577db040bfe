using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

public sealed class DeleteKeyTests(ITestOutputHelper output) : ClusterTest(output)
{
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

    [Fact]
    public async Task Subscribe_MoreThanCanBeRecorded_SubscribesAndWarns()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<IMembers, MembersService>());
        string[] channels = [.. Enumerable.Range(100, 80).Select(number => $"{number}{new string('x', 897)}")];
        var anna = cluster.Get<IMembers>("anna");

        await anna.Follow(channels);
        await anna.Announce(channels[^1]);

        await WaitUntilAsync(async () => (await anna.Show()).Announcements == 1);
        Assert.True(IsLogged("Subscription not recorded", "'anna'", "Unsubscribe"));
    }

    [Fact]
    public async Task FakeState_DeleteKey_RecordsTheCall()
    {
        var state = new FakeState<Profile>(new() { Name = "Anna" });

        await new MembersService(state, new FakeEvents("anna")).Delete(thenFollow: null);

        Assert.Equal((true, new Profile()), (state.IsKeyDeleted, state.Value));
    }
}
