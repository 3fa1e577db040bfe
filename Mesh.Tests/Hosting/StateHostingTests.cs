using Akka.Configuration;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Tests.Background;
using Mesh.Tests.Keys;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Hosting;

public sealed class StateHostingTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("mesh-state-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Theory]
    [InlineData("", true)]
    [InlineData("mesh.services.counter.state = memory", false)]
    public async Task OnlyANodeWithServicesThatAreStoredOpensTheStore(string hocon, bool opens)
    {
        var config = ConfigurationFactory.ParseString($"mesh.node.name = mine\nmesh.state.directory = \"{_directory.FullName.EscapeForHocon()}\"\n{hocon}");
        await using var provider = new ServiceCollection()
            .AddLogging()
            .AddMesh(config, mesh => mesh.AddService<ICounter, Counter<Total>>())
            .BuildServiceProvider();

        await provider.GetRequiredService<StoreConnection>().OpenAsync(new(() => MeshView.Empty, () => null), _ => { }, default);

        Assert.Equal(opens, _directory.EnumerateFiles().Any());
    }

    [Theory]
    [InlineData("", "mesh.state.postgres")]
    [InlineData("", "Set mesh.cluster.postgres")]
    [InlineData("mesh.state.store = sqlite, mesh.services.account.state = memory", "mesh.services.account.state is memory")]
    public void AServiceThatNeedsAStoreSaysWhatToSet(string hocon, string wanted)
    {
        var config = ConfigurationFactory.ParseString($"mesh.node.name = mine\n{hocon}");

        var fault = Assert.Throws<MeshConfigurationException>(
            () => new ServiceCollection().AddMesh(config, mesh => mesh.AddService<IAccount, AccountService>()));

        Assert.Contains("AccountService uses IStateMap, IMessages, IReminders, IKeyActivation or IAkkaJournal", fault.Message, StringComparison.Ordinal);
        Assert.Contains(wanted, fault.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void AddMesh_StateWithoutAStore_FailsAndNamesTheRemedies() => Mentions.All(
        GetStartupError("", mesh => mesh.AddService<ICounter, Counter<Total>>()),
        "No store is configured for the data of 'counter'", "in a container", "mesh.cluster.postgres", "mesh.state.directory", "mesh.state.store = memory");

    [Fact]
    public void AddMesh_MessagesWithoutAStore_FailsAndDoesNotOfferMemory()
    {
        var error = GetStartupError("", mesh => mesh.AddService<IAccount, AccountService>());

        Mentions.All(error, "No store is configured", "'account'");
        Assert.DoesNotContain("store = memory", error, StringComparison.Ordinal);
    }

    [Fact]
    public void AddMesh_EventsWithoutAStore_Fails() =>
        Mentions.All(GetStartupError("", mesh => mesh.AddService<IBell, PublishingBell>()), "No store is configured", "'mesh-topics'");

    [Fact]
    public void AddMesh_AlwaysOpenWithoutAStore_Fails() =>
        Mentions.All(GetStartupError("mesh.state.always-open = on", _ => { }), "No store is configured for mesh.state.always-open");

    [Fact]
    public void AddMesh_NothingToStore_NeedsNoStore()
    {
        Assert.Equal("", GetStartupError("", mesh => mesh.AddService<IBell, Bell>()));
        Assert.Equal("", GetStartupError("", mesh => mesh.AddService<IBell, LiveBell>()));
        Assert.Equal("", GetStartupError("mesh.services.counter.state = memory", mesh => mesh.AddService<ICounter, Counter<Total>>()));
    }

    [Fact]
    public void AKeyRemindsOnlyItself() => Assert.Contains(
        "Stranger takes IReminders<IAccount>, but a service can take that type only for itself. Use IReminders<ICounter>",
        Assert.Single(ServiceClass.Read(BuiltInFeatures.All, typeof(ICounter), typeof(Stranger)).Faults),
        StringComparison.Ordinal);

    /// <summary>Configures a node as in a production container. Returns an empty text if the node can start.</summary>
    private static string GetStartupError(string hocon, Action<MeshBuilder> configure)
    {
        var config = ConfigurationFactory.ParseString($"mesh.node.name = mine\n{hocon}");
        var missing = StateOptions.Without("files in a container are lost");
        return Record.Exception(() => new ServiceCollection().AddMesh(config, configure + (mesh => mesh.State = missing)))?.Message ?? "";
    }

    [MeshService("bell")]
    public interface IBell
    {
        Task Ring();
    }

    internal sealed class Bell : IBell
    {
        public Task Ring() => Task.CompletedTask;
    }

    internal sealed class LiveBell(ILocal<List<int>> rings) : IBell
    {
        public Task Ring() => Task.FromResult(rings.Value);
    }

    internal sealed class PublishingBell(IEvents events) : IBell
    {
        public Task Ring() => Task.FromResult(events);
    }

    internal sealed class Stranger(IReminders<IAccount> reminders)
    {
        public override string ToString() => $"{reminders}";
    }
}
