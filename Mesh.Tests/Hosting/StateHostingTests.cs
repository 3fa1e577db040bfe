using Akka.Configuration;
using Mesh.Invoking;
using Mesh.KeyHandlers;
using Mesh.Membership;
using Mesh.Persistence;
using Mesh.Tests.KeyHandlers;
using Mesh.Tests.MailDelivery;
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

        Assert.Contains("AccountService uses IStateMap, IMessages, IReminders or IKeyActivation", fault.Message, StringComparison.Ordinal);
        Assert.Contains(wanted, fault.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void AKeyRemindsOnlyItself() => Assert.Contains(
        "Stranger takes IReminders<IAccount>, but a service can take that type only for itself. Use IReminders<ICounter>",
        Assert.Single(ServiceClass.Read(BuiltInFeatures.All, typeof(ICounter), typeof(Stranger)).Faults),
        StringComparison.Ordinal);

    internal sealed class Stranger(IReminders<IAccount> reminders)
    {
        public override string ToString() => $"{reminders}";
    }
}
