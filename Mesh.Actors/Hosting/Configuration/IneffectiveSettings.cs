using Mesh.Configuration;
using Mesh.FailureDetection;
using Mesh.Primitives;

namespace Mesh.Hosting;

/// <summary>Finds settings of services that are accepted, but have no effect on the kind of service for which they are given.</summary>
internal static class IneffectiveSettings
{
    private const string Defaults = ServiceSetting.DefaultsSection;

    /// <summary>Returns each such setting, with the reason and the remedy.</summary>
    /// <param name="services">The services of a node. Those that it only routes to are ignored.</param>
    /// <param name="settings">The configuration, including the settings from code.</param>
    public static IEnumerable<(string Setting, string Why)> Find(IEnumerable<ServiceDefinition> services, SettingsReader settings)
    {
        ServiceDefinition[] offered = [.. services.Where(service => service.Type is not null)];
        var hasClusterDatabase = settings.Text(ClusterOptionsReader.Postgres).Length > 0;
        if (!hasClusterDatabase && IsGiven(StandAsideOptions.Key))
        {
            yield return (StandAsideOptions.Key, "it applies only in replica mode. Remove the setting.");
        }

        foreach (var setting in ServiceSettingTable.All.Where(one => one.Ignored is not null))
        {
            foreach (var service in offered.Where(service => IsGiven(GetPath(service, setting.Key)) && HasNoEffect(setting, service)))
            {
                yield return (GetPath(service, setting.Key), setting.Ignored!.Why);
            }

            // A default is usually meant for some of the services only.
            if (IsGiven($"{Defaults}.{setting.Key}") && offered.Length > 0 && offered.All(service => HasNoEffect(setting, service)))
            {
                yield return ($"{Defaults}.{setting.Key}", setting.Ignored!.Why);
            }
        }

        // The configuration includes reference.conf. A setting differs from its default at least by its origin.
        bool IsGiven(string path) => settings.Given.TryGetValue(path, out var setting) && setting != settings.Defaults.GetValueOrDefault(path);

        bool HasNoEffect(ServiceSetting setting, ServiceDefinition service) =>
            setting.Ignored!.IsIgnored(service, new(hasClusterDatabase, key => IsGiven(GetPath(service, key)) || IsGiven($"{Defaults}.{key}")));
    }

    private static string GetPath(ServiceDefinition service, string key) => $"mesh.services.{service.Name}.{key}";
}
