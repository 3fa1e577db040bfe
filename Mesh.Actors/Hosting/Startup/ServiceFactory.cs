using System.Collections.Immutable;
using Akka.Actor;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Hosting;

/// <summary>
/// Creates the handlers of a node, and one actor of each keyed service, which stops again: a service that can't be created is
/// found before there are requests.
/// </summary>
internal sealed class ServiceFactory(MeshRuntime runtime, IServiceProvider provider, ILogger log)
{
    private readonly ServiceRegistrations _registrations = provider.GetRequiredService<ServiceRegistrations>();
    private volatile string _current = string.Empty;

    /// <summary>The service that is being created.</summary>
    public string Current => _current;

    /// <summary>Creates the services one after the other; returns why some can't be created, a sentence for each.</summary>
    public async Task<ImmutableArray<string>> CreateAsync(CancellationToken cancellation)
    {
        var faults = ImmutableArray.CreateBuilder<string>();
        faults.AddRange(await FilterCheck.RunAsync(provider).ConfigureAwait(false));
        foreach (var host in runtime.Services.All.OrderBy(host => host.Definition.Name, StringComparer.Ordinal))
        {
            cancellation.ThrowIfCancellationRequested();
            _current = host.Definition.Name;
            WarnIfCommitsCannotBeShared(host.Definition);
            WarnIfRowsCannotBeRead(host.Definition);
            WarnIfNothingRollsBack(host.Definition);
            WarnIfFailuresAreNotStored(host.Definition);
            WarnIfTypeIsReplaced(host.Definition);
            faults.AddRange(FindIgnoredCode(host.Definition).Select(why => $"Code of the service '{_current}' has no effect: {why}"));
            if (await TryAsync(host).ConfigureAwait(false) is { } fault)
            {
                faults.Add($"Cannot create service {_current} from {ServiceClass.GetUserClass(host.Definition.Type!)}: "
                    + $"{WhyNot(host.Definition, fault)}");
            }
        }

        WarnIfClassHasSeveralStates();
        return faults.ToImmutable();
    }

    private IEnumerable<string> FindIgnoredCode(ServiceDefinition service) =>
        provider.GetRequiredService<TypedServiceSet>().Find(service.Name) is { } typed ? IgnoredCode.Find(typed.Class) : IgnoredCode.Find(service.Type!);

    /// <summary>Separate states may be intended, and several names for one contract always are.</summary>
    private void WarnIfClassHasSeveralStates()
    {
        var classes = provider.GetRequiredService<TypedServiceSet>().All.Select(service => service.Class);
        foreach (var shared in classes.Where(service => service is { Fake: null, StateType: not null }).GroupBy(service => service.Type))
        {
            if (shared.DistinctBy(service => service.Contract.Type).Count() > 1)
            {
                log.ClassAddedTwice(TypeNames.Of(shared.Key), string.Join(" and ", shared.Select(one => $"'{one.Contract.Name}'")));
            }
        }
    }

    /// <summary>The same program may run with and without a store.</summary>
    private void WarnIfFailuresAreNotStored(ServiceDefinition service)
    {
        if (!service.ReceivesMessages && provider.GetRequiredService<TypedServiceSet>().Find(service.Name)?.Class is { Fake: null, HandlesFailures: true })
        {
            log.SettingHasNoEffect($"the failure handler of '{service.Name}'", "the service's messages are not in a store. Configure a store.");
        }
    }

    /// <summary>A test may replace a class that the application's configuration names.</summary>
    private void WarnIfTypeIsReplaced(ServiceDefinition service)
    {
        var (hocon, path) = (provider.GetRequiredService<Deployment>().Hocon, $"mesh.services.{service.Name}.type");
        var added = ServiceClass.GetUserClass(service.Type!);
        if (hocon.HasPath(path) && ServiceTypes.Find(hocon.GetString(path)).Type != added)
        {
            log.SettingHasNoEffect(path, $"the application adds {TypeNames.Of(added)} under that name. Remove one of the two.");
        }
    }

    private void WarnIfCommitsCannotBeShared(ServiceDefinition service)
    {
        if (service.SharedCommits == SharedCommits.On
            && provider.GetRequiredService<TypedServiceSet>().Find(service.Name)?.Class.Has(ServiceNeeds.CommitParticipants) == true)
        {
            log.SettingHasNoEffect(
                $"shared-commits = on for '{service.Name}'",
                "a service that takes IMeshDb<T> or IMeshTransaction commits each call in its own transaction. Set shared-commits = off.");
        }
    }

    private void WarnIfRowsCannotBeRead(ServiceDefinition service)
    {
        if (service is { RowReads: RowReads.On, IsDurable: true }
            && runtime.Options.ServiceDefaults.RowReads != RowReads.On // a default is usually meant for some of the services only
            && provider.GetRequiredService<TypedServiceSet>().Find(service.Name) is { } typed
            && RowReadRules.FindExclusion(service, typed) is { } exclusion)
        {
            log.SettingHasNoEffect($"row-reads = on for '{service.Name}'", $"{exclusion}. Remove the setting.");
        }
    }

    /// <summary>The default is not reported, because it is meant only for the services that take <c>IMeshDb</c>.</summary>
    private void WarnIfNothingRollsBack(ServiceDefinition service)
    {
        var typed = provider.GetRequiredService<TypedServiceSet>().Find(service.Name);
        if (service.OnRollback != runtime.Options.ServiceDefaults.OnRollback
            && typed?.Class.RequestTypes.Any(TableFeature.IsMeshDb) != true)
        {
            log.SettingHasNoEffect(
                $"mesh.services.{service.Name}.on-rollback", "it applies only to services that take IMeshDb<T>. Remove the setting.");
        }
    }

    private async Task<Exception?> TryAsync(ServiceHost host)
    {
        try
        {
            if (provider.GetRequiredService<TypedServiceSet>().Find(host.Definition.Name) is { } typed
                && await new DependencyCheck(typed.Class, provider, log).RunAsync().ConfigureAwait(false) is { } registeredType)
            {
                typed.UseRegistration(registeredType);
            }

            if (host.Definition.Type!.IsAssignableTo(typeof(KeyedActor)))
            {
                ChooseActorSource(host.Definition.Type);
                return await TryActorAsync(host.Definition).ConfigureAwait(false);
            }

            if (host is HandlerHost handlers) // otherwise, each request has its own object
            {
                handlers.Handler = CreateHandler(host.Definition);
            }

            return null;
        }
        catch (Exception fault) // constructors may throw anything
        {
            return fault;
        }
    }

    private Task<Exception?> TryActorAsync(ServiceDefinition service)
    {
        var ended = new TaskCompletionSource<Exception?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var props = runtime.CreateProps(service);
        provider.GetRequiredService<ActorSystem>().ActorOf(ActorProps.Create(() => new KeyedActorCheck(props, ended)));
        return ended.Task;
    }

    /// <summary>Decides whether a service's actors come from the application's registration of their class.</summary>
    private void ChooseActorSource(Type type)
    {
        switch (_registrations.Find(type)?.Lifetime)
        {
            case null:
                SharedScopeCheck.Run(type, "Register the actor as transient, so that each actor gets its own scope.", provider);
                break;
            case ServiceLifetime.Singleton:
                throw new UnusableRegistrationException(
                    type, "it is a singleton, but each key needs its own actor. Register it as transient, or remove the registration.");
            default:
                _registrations.SetResolvesActor(type);
                break;
        }
    }

    private IServiceHandler CreateHandler(ServiceDefinition service)
    {
        var type = service.Type!;
        var registration = _registrations.Find(type);
        if (registration?.Lifetime == ServiceLifetime.Scoped)
        {
            throw new UnusableRegistrationException(
                type, "it is scoped, but one handler serves all requests. Register it as a singleton, or remove the registration.");
        }

        SharedScopeCheck.Run(type, "Take IServiceScopeFactory, and create a scope for each request.", provider);
        return registration is null ? provider.GetRequiredKeyedService<IServiceHandler>(service.Name) : (IServiceHandler)provider.GetRequiredService(type);
    }

    private string WhyNot(ServiceDefinition service, Exception fault)
    {
        if (fault is UnusableRegistrationException)
        {
            return fault.Message;
        }

        var features = provider.GetRequiredService<TypedServiceSet>().Find(service.Name)?.Class.Features ?? BuiltInFeatures.All;
        if (fault is InvalidOperationException && MissingOf(ServiceClass.GetUserClass(service.Type!), features) is { Length: > 0 } missing)
        {
            return $"its constructor needs {string.Join<Type>(" and ", missing)}, which the dependency injection container does not "
                + "provide. Register the missing services.";
        }

        log.ServiceNotMade(fault, service.Name); // with its stack trace
        return $"{fault.GetType().Name}: {fault.Message}";
    }

    /// <summary>
    /// The unavailable parameters of the constructor that has the fewest; empty when the cause is a different one.
    /// </summary>
    private Type[] MissingOf(Type type, KeyFeatures features) => provider.GetService<IServiceProviderIsService>() is not { } known
        ? []
        : type.GetConstructors()
            .Select(constructor => constructor.GetParameters()
                .Where(parameter => !parameter.HasDefaultValue
                    && !features.Provides(parameter.ParameterType)
                    && !parameter.IsDefined(typeof(FromKeyedServicesAttribute), inherit: false)
                    && !known.IsService(parameter.ParameterType))
                .Select(parameter => parameter.ParameterType)
                .ToArray())
            .MinBy(missing => missing.Length) ?? [];
}
