using System.Security.Claims;
using Akka.Actor;
using Akka.Hosting;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Authorization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Coexistence.Tests.Hosting;

public sealed class DispatcherTests
{
    private const string Sharing = "shop-dispatcher.executor = task-executor";

    [MeshService("vault")]
    public interface IVault
    {
        [Authorize]
        ValueTask Open();
    }

    [Theory]
    [InlineData("akka.actor.default-dispatcher.executor = channel-executor")]
    [InlineData(Sharing)]
    [InlineData("shop-dispatcher.type = TaskDispatcher")]
    public Task Start_SharingDispatcherWithAContext_Fails(string setting) => AssertFailsAsync(setting, mesh => mesh.AddContext<Tenant>());

    [Fact]
    public Task Start_SharingDispatcherWithAProtectedService_Fails() => AssertFailsAsync(Sharing, mesh => mesh.AddService<IVault, Vault>());

    [Fact]
    public async Task Start_SharingDispatcherWithoutAContext_SucceedsAndRefusesToSetAUser()
    {
        await using var nodes = new RealNodes();
        var host = await nodes.StartAsync(mesh => Configure(mesh, Sharing));

        var refusal = Assert.Throws<InvalidOperationException>(() => SetUser(host));

        Mentions.All(refusal.Message, Sharing, "fork-join-executor");
    }

    [Theory]
    [InlineData("shop-dispatcher.executor", "fork-join-executor")]
    [InlineData("akka.actor.internal-dispatcher.executor", "channel-executor")]
    [InlineData("akka.remote.default-remote-dispatcher.executor", "channel-executor")]
    public async Task Start_OtherDispatcherWithAContext_Succeeds(string path, string executor)
    {
        await using var nodes = new RealNodes();

        var host = await nodes.StartAsync(mesh => Configure(mesh.AddContext<Tenant>(), $"{path} = {executor}"));

        Assert.Equal(executor, host.Services.GetRequiredService<ActorSystem>().Settings.Config.GetString(path));
        Assert.NotNull(SetUser(host));
    }

    [Fact]
    public async Task Ask_ActorOnThePredefinedTaskDispatcher_DoesNotRunInTheSendersContext()
    {
        await using var nodes = new RealNodes();
        var host = await nodes.StartAsync(mesh => mesh.AddContext<Tenant>());
        var user = new AsyncLocal<string>();
        var actor = host.Services.GetRequiredService<ActorSystem>()
            .ActorOf(Props.Create(() => new UserReader(user)).WithDispatcher("akka.actor.task-dispatcher"));

        user.Value = "anna";

        for (var asked = 0; asked < 20; asked++) // only a message to an idle actor wakes it
        {
            Assert.Equal("nobody", await actor.Ask<string>("who", TimeSpan.FromMinutes(1)));
        }
    }

    private static MeshBuilder Configure(MeshBuilder mesh, string setting) => mesh.ConfigureAkka(akka => akka.AddHocon(setting, HoconAddMode.Prepend));

    private static IMesh SetUser(IHost host) =>
        host.Services.GetRequiredService<IMesh>().WithContext(MeshUser.From(new ClaimsPrincipal(new ClaimsIdentity("test"))));

    private static async Task AssertFailsAsync(string setting, Func<MeshBuilder, MeshBuilder> addContext)
    {
        await using var nodes = new RealNodes();
        var host = nodes.Build(mesh => Configure(addContext(mesh), setting));

        var exception = await Assert.ThrowsAsync<MeshConfigurationException>(() => host.StartAsync());

        Mentions.All(exception.Message, setting, "fork-join-executor");
    }

    public sealed record Tenant(string Name);

    public sealed class UserReader(AsyncLocal<string> user) : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(user.Value ?? "nobody");
    }

    public sealed class Vault : IVault
    {
        public ValueTask Open() => default;
    }
}
