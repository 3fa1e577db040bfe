using System.Collections.Immutable;
using System.Text.Json;
using Mesh.Configuration;
using Mesh.Identity;
using Mesh.Keys;
using Mesh.Primitives;

namespace Mesh.Hosting;

/// <summary>Reads <c>mesh.services</c>, with defaults from <c>mesh.service-defaults</c>.</summary>
internal static class ServiceDefinitionReader
{
    private const string Services = "mesh.services";
    private const string Defaults = ServiceSetting.DefaultsSection;
    private const string WantedName = "1 to 63 lowercase letters, digits and hyphens, starting with a letter";
    internal const string OwnerPolicy = "consistent-hash";

    /// <summary>Reads all services that have a section, sorted by name.</summary>
    internal static ImmutableArray<ServiceDefinition> Read(SettingsReader settings, RequestLimits requests)
    {
        var names = settings.SectionsBelow(Services, name => NameRules.IsService(name), "service name", WantedName);
        return [.. names.Select(name => Definition(settings, requests, $"{Services}.{name}", name, TypeOf(settings, name)))];
    }

    /// <summary>Reads the settings of services that have no section; the name is empty.</summary>
    internal static ServiceDefinition ReadDefaults(SettingsReader settings, RequestLimits requests) =>
        Definition(settings, requests, Defaults, string.Empty, null);

    /// <summary>Rejects a service added in code whose name or class is invalid.</summary>
    internal static void Check(string name, Type type)
    {
        if (!NameRules.IsService(name))
        {
            throw new ArgumentException($"The service name is {Setting.Show(name)}; it must be {WantedName}.", nameof(name));
        }

        if (ServiceTypes.FaultOf(type) is { } fault)
        {
            throw new ArgumentException(
                $"The class of service {name} is {type}, {fault}; it must be an IServiceHandler or a KeyedActor.",
                nameof(type));
        }
    }

    /// <summary>Checks the rules between a service's class and its settings, once both are known.</summary>
    /// <param name="service">The service.</param>
    /// <param name="json">How its state is stored; null as long as only the configuration is known.</param>
    internal static IEnumerable<string> FaultsOf(ServiceDefinition service, JsonSerializerOptions? json)
    {
        var section = $"{Services}.{service.Name}";
        if (service is { Affinity: Affinity.Strict, IsKeyed: false, Type: not null })
        {
            yield return $"{section}.affinity is strict; it must be preferred or auto, because "
                + $"{ServiceClass.GetUserClass(service.Type)} is a stateless handler: one instance serves all keys. "
                + "Strict affinity needs a KeyedActor or a service with state.";
        }

        if (json is not null && service.Type is { } actor)
        {
            foreach (var fault in ActorStates.Validate(actor, json))
            {
                yield return fault;
            }
        }

        if (service is { Affinity: Affinity.Preferred, IsKeyed: true }
            && (ServiceClass.GetUserClass(service.Type!) != service.Type || ActorStates.FindStateType(service.Type) is not null))
        {
            yield return $"{section}.affinity is preferred; it must be strict or auto, because "
                + $"{ServiceClass.GetUserClass(service.Type!)} has state. "
                + "With preferred affinity, two nodes could each keep a separate copy of a key's state.";
        }

        if (service is { IsStrict: true, Policy: not OwnerPolicy })
        {
            yield return $"{section}.policy is {service.Policy}; it must be {OwnerPolicy}, because the service has strict affinity and "
                + $"each key has one owner. To use this policy, set {section}.affinity to preferred.";
        }
    }

    private static ServiceDefinition Definition(SettingsReader settings, RequestLimits requests, string section, string name, Type? type)
    {
        var service = new ServiceDefinition { Name = name, Type = type, BackgroundTimeout = GetAutomaticBackgroundTimeout(requests) };
        foreach (var setting in ServiceSettingTable.All)
        {
            service = setting.Read(service, settings, settings.EffectivePath($"{section}.{setting.Key}", $"{Defaults}.{setting.Key}"));
        }

        return service;
    }

    /// <summary>The same time that a call to a service with stored state has by default.</summary>
    private static TimeSpan GetAutomaticBackgroundTimeout(RequestLimits requests) =>
        requests.DefaultDeadline > ServiceDefinition.DefaultBackgroundTimeout ? requests.DefaultDeadline : ServiceDefinition.DefaultBackgroundTimeout;

    private static Type? TypeOf(SettingsReader settings, string name)
    {
        var path = $"{Services}.{name}.type";
        if (!settings.Given.ContainsKey(path))
        {
            return null;
        }

        var text = settings.Text(path, ServiceTypes.Wanted);
        if (text.Length == 0)
        {
            settings.Fault(path, "\"\"", ServiceTypes.Wanted);
            return null;
        }

        var (type, fault) = ServiceTypes.Find(text);
        if (fault is not null)
        {
            settings.Fault(path, $"{Setting.Show(text)}, {fault}", ServiceTypes.Wanted);
        }

        return type;
    }
}
