using Mesh.Hosting;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Tests.Services;

public sealed class KeyLimitTests
{
    [Fact]
    public void TheKeyedServicesOfANodeShareItsMemory()
    {
        var alone = Assert.Single(LimitsOf("a"));

        Assert.InRange(alone, 3, int.MaxValue);
        Assert.Equal([alone / 3, alone / 3, alone / 3], LimitsOf("a", "b", "c"));
    }

    private static int[] LimitsOf(params string[] services)
    {
        var options = TestOptions.Of().WithServices(services.ToDictionary(name => name, _ => typeof(KeyedActor)));
        using var provider = new ServiceCollection().BuildServiceProvider();
        using var node = new MeshRuntime(options, provider, TimeProvider.System, NullLoggerFactory.Instance, Safeguards.All);
        return [.. node.Services.All.Select(service => service.KeyLimit)];
    }
}
