using Mesh.Configuration;
using Mesh.Tests.Support;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Tests.Hosting;

[Fast]
public sealed class ServiceDefaultsTests
{
    [Fact]
    public void ConfigureServiceDefaults_ServiceAndDeploymentHaveOwnValues_IsOverridden()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.AddCommandLine(["Mesh:ServiceDefaults:QueueLimit=3"]);
        builder.AddMesh(mesh => mesh
            .ConfigureServiceDefaults(services => (services.Concurrency, services.QueueLimit, services.MailboxLimit) = (1, 1, 1))
            .ConfigureService("cart", cart => cart.Concurrency = 2));
        using var host = builder.Build();

        var cart = host.Services.GetRequiredService<MeshOptions>().DefinitionOf("cart");

        Assert.Equal((2, 3, 1), (cart.Concurrency, cart.QueueLimit, cart.MailboxLimit));
    }

    [Fact]
    public void ConfigureServiceDefaults_CompleteConfiguration_Throws()
    {
        var exception = Assert.Throws<InvalidOperationException>(
            () => new ServiceCollection().AddMesh(MeshConfig.Reference(static _ => null), mesh => mesh.ConfigureServiceDefaults(_ => { })));

        Mentions.All(exception.Message, "ConfigureServiceDefaults", "mesh.service-defaults");
    }

    [Fact]
    public void Read_RemovedSetting_FailsAndLinksToTheUpgradeGuide() => Mentions.All(
        Assert.Single(TestDeployment.Faults("mesh.service-defaults.strict-deletion = on")),
        "mesh.service-defaults.strict-deletion",
        "docs/releases/2.0.0.md");
}
