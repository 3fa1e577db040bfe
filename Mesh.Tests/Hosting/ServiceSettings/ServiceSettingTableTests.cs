using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Primitives;
using Mesh.Tests.Support;

namespace Mesh.Tests.Hosting;

public sealed class ServiceSettingTableTests
{
    public static TheoryData<string> Properties => [.. typeof(ServiceSettings).GetProperties().Select(property => property.Name)];

    [Fact]
    public void All_Keys_AreThoseOfTheReference() => Assert.Equal(
        SettingsTree.Leaves(MeshConfig.Reference(static _ => null)).Keys.Where(key => key.StartsWith("mesh.service-defaults.", StringComparison.Ordinal)).Order(),
        ServiceSettingTable.All.Select(setting => $"mesh.service-defaults.{setting.Key}").Order());

    [Theory]
    [MemberData(nameof(Properties))]
    public void Format_OnePropertyIsSet_YieldsOneKeyThatChangesTheDefinition(string name)
    {
        var (code, property) = (new ServiceSettings(), typeof(ServiceSettings).GetProperty(name)!);
        var value = CreateValue(name, Nullable.GetUnderlyingType(property.PropertyType));
        property.SetValue(code, value);

        var setting = Assert.Single(ServiceSettingTable.All, setting => setting.Format(code) is not null);
        var service = TestDeployment.Options($"mesh.services.cart.{setting.Key} = \"{setting.Format(code)}\"").DefinitionOf("cart");

        Assert.Equal(name, setting.Key.Replace("-", "", StringComparison.Ordinal), ignoreCase: true);
        Assert.NotEqual(TestDeployment.Options("").DefinitionOf("cart"), service);
        if (typeof(ServiceDefinition).GetProperty(name) is { } effective)
        {
            Assert.Equal(value, effective.GetValue(service));
        }
    }

    [Fact]
    public void Format_ValuesWithoutALimit_AreWords()
    {
        var code = new ServiceSettings
        {
            MaxQueueWait = Timeout.InfiniteTimeSpan,
            AbandonAfter = Timeout.InfiniteTimeSpan,
            MessageAttempts = ServiceSettings.UnlimitedAttempts,
            ReminderAttempts = ServiceSettings.UnlimitedAttempts,
        };

        Assert.Equal(["off", "off", "unlimited", "unlimited"], ServiceSettingTable.All.Select(setting => setting.Format(code)).OfType<string>());
    }

    /// <summary>Returns a valid value that is not the default.</summary>
    private static object CreateValue(string name, Type? type) => name switch
    {
        nameof(ServiceSettings.Policy) => "bounded-load",
        nameof(ServiceSettings.KeylessPolicy) => "random",
        nameof(ServiceSettings.State) => "memory",
        nameof(ServiceSettings.LoadFactor) => 1.75,
        nameof(ServiceSettings.RowReads) => RowReads.On,
        _ when type == typeof(bool) => name != nameof(ServiceSettings.JobRecords),
        _ when type == typeof(int) => 7,
        _ when type == typeof(TimeSpan) => TimeSpan.FromSeconds(7),
        _ => Enum.ToObject(type!, 1),
    };
}
