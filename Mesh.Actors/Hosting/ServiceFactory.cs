using System.Collections.Immutable;
using Akka.Actor;
using Mesh.Capabilities;
using Mesh.Configuration;
using Mesh.Invoking;
using Mesh.KeyHandlers;
using Mesh.Persistence;
using Mesh.Primitives;
using Mesh.Services;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Hosting;

/// <summary>
/// Creates the handlers of a node, and one actor of each keyed service, which stops again: a service that can't be created is
/// found before there are requests.
/// </summary>
internal sealed class ServiceFactory(MeshRuntime runtime, IServiceProvider provider, ILogger log)
{
    private readonly StartupWarnings _warnings = new(runtime.Node);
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
            if (await TryAsync(host).ConfigureAwait(false) is { } fault)
            {
                faults.Add($"Cannot create service {_current} from {ServiceClass.GetUserClass(host.Definition.Type!)}: "
                    + $"{WhyNot(host.Definition, fault)}");
            }
        }

        _warnings.Check(runtime.Options, provider.GetRequiredService<TypedServiceSet>(), provider.GetRequiredService<Deployment>());
        return faults.ToImmutable();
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
                && await new DependencyCheck(typed.Class, provider, _warnings).RunAsync().ConfigureAwait(false) is { } registeredType)
            {
                typed.UseRegistration(registeredType);
            }
        }
        catch (Exception fault) // constructors may throw anything
        {
            return fault;
        }

        if (host.Definition.Type!.IsAssignableTo(typeof(KeyedActor)))
        {
            if (await CanResolveActorAsync(host.Definition).ConfigureAwait(false))
            {
                return null;
            }

            SharedScopeCheck.Run(host.Definition.Type, "Register the actor as transient, so that each actor gets its own scope.", provider);
            return await TryActorAsync(host.Definition).ConfigureAwait(false);
        }

        if (host is not HandlerHost handlers)
        {
            return null; // each request has its own object
        }

        SharedScopeCheck.Run(host.Definition.Type, "Take IServiceScopeFactory, and create a scope for each request.", provider);
        try
        {
            handlers.Handler = ResolveHandler(host.Definition) ?? provider.GetRequiredKeyedService<IServiceHandler>(host.Definition.Name);
            return null;
        }
        catch (Exception fault) // a constructor may throw anything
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
    private async Task<bool> CanResolveActorAsync(ServiceDefinition service)
    {
        var type = service.Type!;
        if (_registrations.Find(type) is not { } registration)
        {
            return false;
        }

        if (registration.Lifetime == ServiceLifetime.Singleton)
        {
            _warnings.OnRegistrationIgnored(
                service.Name, type, "it is a singleton, but each key needs its own actor. Register it as transient, or remove the registration.");
            return false;
        }

        _registrations.SetResolvesActor(type, true);
        if (await TryActorAsync(service).ConfigureAwait(false) is not { } exception)
        {
            return true;
        }

        _registrations.SetResolvesActor(type, false);
        ReportFailedRegistration(service, exception);
        return false;
    }

    /// <summary>Returns the handler that the application has registered; null if there is no registration that can be used.</summary>
    private IServiceHandler? ResolveHandler(ServiceDefinition service)
    {
        var type = service.Type!;
        if (_registrations.Find(type) is not { } registration)
        {
            return null;
        }

        if (registration.Lifetime == ServiceLifetime.Scoped)
        {
            _warnings.OnRegistrationIgnored(
                service.Name, type, "it is scoped, but one handler serves all requests. Register it as a singleton, or remove the registration.");
            return null;
        }

        try
        {
            return (IServiceHandler)provider.GetRequiredService(type);
        }
        catch (Exception exception) // constructors and factories may throw anything
        {
            ReportFailedRegistration(service, exception);
            return null;
        }
    }

    private void ReportFailedRegistration(ServiceDefinition service, Exception exception) => _warnings.OnRegistrationIgnored(
        service.Name,
        service.Type!,
        $"resolving it at startup threw {exception.GetType().Name}: {exception.Message} Correct or remove the registration.");

    private string WhyNot(ServiceDefinition service, Exception fault)
    {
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
