using System.Reflection;
using System.Reflection.Emit;
using Akka.Configuration;
using Mesh.Hosting;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Hosting;

public sealed class ServiceFolderTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void EachStartupAddsItsServices()
    {
        File.Copy(typeof(ServiceFolderTests).Assembly.Location, Path.Combine(_folder.FullName, "Mesh.Tests.dll"));
        File.Copy(typeof(FactAttribute).Assembly.Location, Path.Combine(_folder.FullName, "xunit.core.dll")); // a dependency
        File.WriteAllText(Path.Combine(_folder.FullName, "native.dll"), "no assembly at all");
        var (mesh, services) = (new MeshBuilder(), new ServiceCollection());

        ServiceFolder.Configure(_folder.FullName, mesh, services);

        Assert.Equal("added", Assert.Single(mesh.Services).Key);
        Assert.Equal(typeof(AddedStartup), Assert.Single(services).ServiceType);
    }

    [Fact]
    public void Startup_Throws_IsNamedInTheError()
    {
        var file = Path.Combine(_folder.FullName, "Mesh.Tests.dll");
        File.Copy(typeof(ServiceFolderTests).Assembly.Location, file);
        var mesh = new MeshBuilder().AddService<AddedHandler>("added");

        var fault = Assert.Throws<MeshConfigurationException>(() => ServiceFolder.Configure(_folder.FullName, mesh, new ServiceCollection()));

        Mentions.All(Assert.Single(fault.Faults), "Failed to add", file, "ArgumentException", "'added'", "already added");
    }

    [LinuxFact(Requires.SymbolicLinks)]
    public void WithoutAStartupADllNeedNotLoad()
    {
        // The assembly references Mesh, and cannot be loaded, because no assembly is searched for in its folder.
        var assembly = new PersistedAssemblyBuilder(new AssemblyName("Unloadable"), typeof(object).Assembly);
        var caller = assembly.DefineDynamicModule("Unloadable").DefineType("Caller", TypeAttributes.Public);
        caller.DefineField("Client", typeof(MeshClient), FieldAttributes.Public);
        caller.CreateType();
        assembly.Save(Path.Combine(_folder.FullName, "Unloadable.dll"));
        File.CreateSymbolicLink(Path.Combine(_folder.FullName, "gone.dll"), "nowhere");
        var mesh = new MeshBuilder();

        ServiceFolder.Configure(_folder.FullName, mesh, new ServiceCollection());

        Assert.Empty(mesh.Services);
    }

    [Fact]
    public void SettingsThatComeTooLateAreAFaultOfTheConfiguration()
    {
        var file = Path.Combine(_folder.FullName, "Mesh.Tests.dll");
        File.Copy(typeof(ServiceFolderTests).Assembly.Location, file);
        var services = new ServiceCollection().AddSingleton<AddedStartup.WithZone>();

        // as Mesh.Node does, whose configuration is complete before
        var fault = Assert.Throws<MeshConfigurationException>(() => services.AddMesh(
            ConfigurationFactory.ParseString("mesh.node.name = mine"), mesh => ServiceFolder.Configure(_folder.FullName, mesh, services)));

        Assert.StartsWith($"Failed to add the services of {file}: InvalidOperationException: Set cannot", Assert.Single(fault.Faults), StringComparison.Ordinal);
    }

    [Fact]
    public void WithoutTheFolderNothingIsAdded()
    {
        var mesh = new MeshBuilder();
        ServiceFolder.Configure(Path.Combine(_folder.FullName, "none"), mesh, new ServiceCollection());

        Assert.Empty(mesh.Services);
    }
}

public sealed class AddedStartup : IMeshStartup
{
    public void Configure(MeshBuilder mesh, IServiceCollection services)
    {
        mesh.AddService<AddedHandler>("added");
        services.AddSingleton<AddedStartup>();
        if (services.Any(service => service.ServiceType == typeof(WithZone)))
        {
            mesh.Set("mesh.node.zone", "east");
        }
    }

    /// <summary>Asks for a setting of the node, too.</summary>
    internal sealed class WithZone;
}

public sealed class AddedHandler : IServiceHandler
{
    public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) => new(Reply.Empty);
}
