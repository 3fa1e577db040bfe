using Akka.Actor;
using Mesh.Tests.Support;

namespace Mesh.Tests.Administration;

public sealed class ActorHierarchyTests : IAsyncLifetime
{
    private InspectionNode _node = null!;

    public async Task InitializeAsync()
    {
        _node = await InspectionNode.StartAsync();
        var b = _node.System.ActorOf(Props.Create<Parent>(), "b");
        _node.System.ActorOf(Props.Create<Parent>(), "a");
        await b.Ask<string>(new Bear("y%3A1"));
        await b.Ask<string>(new Bear("x"));
    }

    public async Task DisposeAsync() => await _node.DisposeAsync();

    [Fact]
    public async Task PathsAreSortedAndParentsComeFirst() =>
        Assert.Equal(["/user", "/user/a", "/user/b", "/user/b/x", "/user/b/y%3A1"], await Paths("-s /user"));

    [Fact]
    public async Task DepthCountsFromTheStart()
    {
        Assert.Equal(["/user"], await Paths("-s /user -d 0"));
        Assert.Equal(["/user", "/user/a", "/user/b"], await Paths("-s /user -d 1"));
        Assert.Equal(["/user/b", "/user/b/x", "/user/b/y%3A1"], await Paths("-s /user/b -d 1"));
        Assert.Equal(["/user/b/y%3A1"], await Paths("-s /user/b/y%3A1"));
    }

    [Fact]
    public async Task TheSystemsActorsComeBeforeTheUsers()
    {
        var paths = await Paths("");

        Assert.Equal("/system", paths[0]);
        Assert.Contains("/system/deadLetterListener", paths);
        Assert.Equal(["/user", "/user/a", "/user/b", "/user/b/x", "/user/b/y%3A1"], paths[^5..]);
        Assert.Equal(["/system", "/user"], await Paths("-d 0"));
    }

    [Theory]
    [InlineData("actor system", "actor-system")]
    [InlineData("actor hierarchy -s /user", "actor-hierarchy")]
    public async Task PeopleAndProgramsAreAnswered(string line, string golden)
    {
        Golden.Is($"{golden}.txt", (await ClientRun.Of($"{_node.Address} {line}")).Output);
        Golden.Is($"{golden}.json", (await ClientRun.Of($"{_node.Address} {line} --json")).Output);
    }

    [Fact]
    public Task ABadStartOrDepthFailsAndIsNamed() => Golden.TableAsync(
        "actor-hierarchy-refused.txt",
        [
            "-d -1",
            "-d 65",
            "-d deep",
            "-s user",
            "-s /",
            "-s /temp/x",
            "-s /user/c/d",
            "-s /user/b/x/y",
        ],
        async options => (await ClientRun.Of($"{_node.Address} actor hierarchy {options}")).ErrorOf(1));

    private async Task<string[]> Paths(string options)
    {
        var run = await ClientRun.Of($"{_node.Address} actor hierarchy {options}");
        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        return run.Lines;
    }

    private sealed record Bear(string Name);

    private sealed class Parent : ReceiveActor
    {
        public Parent() => Receive<Bear>(bear =>
        {
            Context.ActorOf(Props.Create<Parent>(), bear.Name);
            Sender.Tell("born");
        });
    }
}
