using Akka.Configuration;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Tests.Background;
using Mesh.Tests.Support;

namespace Mesh.Tests.Hosting.Configuration;

public sealed class IneffectiveSettingsTests
{
    [Theory]
    [InlineData("services.stored.forget-after = 1h", "mesh.services.stored.forget-after")]
    [InlineData("services.stored { forget-after = 1h, expire-after = 0s }", "")]
    [InlineData("services.stored { expire-after = 1h, message-order = strict, background-limit = 5, background-timeout = 1m }", "")]
    [InlineData("services.stored { concurrency = 1, hedge = off }", "mesh.services.stored.concurrency")]
    [InlineData("services.memory.expire-after = 1h", "mesh.services.memory.expire-after")]
    [InlineData("services.memory { expire-after = 1h, forget-after = 1h }", "")]
    [InlineData("services.memory.message-order = strict", "mesh.services.memory.message-order")]
    [InlineData("services.handler { passivate-after = 1m, forget-after = 1h }", "mesh.services.handler.passivate-after mesh.services.handler.forget-after")]
    [InlineData("services.stored { message-attempts = unlimited, reminder-attempts = 3, max-retry-delay = 1m }", "")]
    [InlineData("services.memory { message-attempts = 20, reminder-attempts = 3 }", "mesh.services.memory.reminder-attempts")]
    [InlineData("services.handler.message-attempts = 20", "mesh.services.handler.message-attempts")]
    [InlineData("services.stored.shared-commits = on", "")]
    [InlineData("services.memory.shared-commits = on", "mesh.services.memory.shared-commits")]
    [InlineData("services.elsewhere.passivate-after = 1m", "")]
    [InlineData("service-defaults { forget-after = 1h, concurrency = 8 }", "")]
    public void Find_ServicesOfEachKind_ReportsSettingsThatDoNotApply(string hocon, string expected) =>
        Assert.Equal(expected, Find(hocon, "stored", "memory", "handler"));

    [Fact]
    public void Find_DefaultAppliesToNoService_ReportsIt() =>
        Assert.Equal("mesh.service-defaults.forget-after", Find("service-defaults.forget-after = 1h", "stored", "handler"));

    private static string Find(string hocon, params string[] services)
    {
        hocon = $"mesh {{ {hocon} }}";
        var stateful = ServiceClass.Read(BuiltInFeatures.All, typeof(IAccount), typeof(AccountService)).Class!.HostType;
        var options = TestOptions.Of(hocon).WithServices(services.ToDictionary(name => name, name => name == "handler" ? typeof(object) : stateful));
        var settings = new SettingsReader(ConfigurationFactory.ParseString(hocon), MeshConfig.Reference(static _ => null));
        var found = IneffectiveSettings.Find(options.Services.Select(service => service with { IsDurable = service.Name == "stored" }), settings);
        return string.Join(' ', found.Select(one => one.Setting));
    }
}
