using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Hosting;

/// <summary>Stops the start of a host that has a second <c>AddAkka</c>, or a version of Akka.NET that Mesh does not know.</summary>
/// <param name="services">The host's registrations, including those that follow <c>AddMesh</c>.</param>
internal sealed class AkkaHostCheck(IServiceCollection services) : IHostedLifecycleService
{
    private static readonly Version FirstUnknownVersion = new(1, 6);

    /// <exception cref="MeshConfigurationException">The host has more calls of <c>AddAkka</c> than are allowed.</exception>
    public static void ThrowIfAkkaWasAdded(IServiceCollection services, int allowedCalls)
    {
        if (services.Count(service => service.ServiceType == typeof(AkkaConfigurationBuilder)) > allowedCalls)
        {
            throw new MeshConfigurationException(
            [
                "The host calls both AddAkka and AddMesh, but can have only one actor system, which Mesh creates. Remove AddAkka, and move "
                + "its arguments to AddMesh(mesh => mesh.ConfigureAkka(name, (akka, services) => ...)).",
            ]);
        }
    }

    /// <summary>Returns the error for a version of Akka.NET; null if Mesh supports it. NuGet only warns of a version beyond Mesh's range.</summary>
    public static string? FindVersionError(Version akka) => akka < FirstUnknownVersion
        ? null
        : $"The application uses Akka.NET {akka}, but Mesh supports only versions below {FirstUnknownVersion}, whose cluster messages and "
            + "serializers it knows. Use Akka.NET 1.5, or update Mesh.";

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        ThrowIfAkkaWasAdded(services, allowedCalls: 1);
        return FindVersionError(typeof(ActorSystem).Assembly.GetName().Version!) is { } error
            ? throw new MeshConfigurationException([error])
            : Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
