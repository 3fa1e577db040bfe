using Mesh.Background;
using Mesh.Keys;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.Hosting;

/// <summary>Registers the inbox and the outbox.</summary>
internal static class SendHosting
{
    internal static void AddNodeSending(this IServiceCollection services, MeshBuilder mesh)
    {
        services.AddSingleton<SenderStore, NodeSenderStore>();
        services.AddOutbox(
            mesh,
            provider => provider.GetRequiredService<OutboxSettings>(),
            provider => provider.GetRequiredService<NodeContext>().RequestClock);
        services.AddSingleton(provider => new InboxSender(
            provider.GetRequiredService<ExternalMessages>(),
            new(
                provider.GetRequiredService<MeshOutbox>(),
                provider.GetService<NpgsqlDataSource>,
                provider.GetRequiredService<NodeContext>().RequestClock),
            provider.GetRequiredService<MeshRuntime>().Options.Keys.InboxRetention,
            provider.GetRequiredService<SendCounts>(),
            provider.GetRequiredService<NodeContext>().RequestClock));
    }

    /// <summary>Adds what a node and a process without a node share. The container must have a <see cref="SenderStore"/>.</summary>
    internal static void AddOutbox(
        this IServiceCollection services, MeshBuilder mesh, Func<IServiceProvider, OutboxSettings> getSettings,
        Func<IServiceProvider, TimeProvider> getClock)
    {
        var (classes, authorization) = (mesh.Typed, mesh.Calls.Authorization);
        services.AddSingleton(provider =>
        {
            var pipeline = provider.GetRequiredService<CallPipeline>();
            var store = provider.GetRequiredService<SenderStore>();
            return new ExternalMessages(
                store,
                getSettings(provider) with { ContextTypes = pipeline.ContextTypes },
                new(pipeline, authorization, classes, isNode: store is NodeSenderStore),
                getClock(provider));
        });
        services.AddSingleton(provider => new MeshOutbox(provider.GetRequiredService<ExternalMessages>(), getClock(provider)));
        services.AddSingleton<IMeshOutbox>(provider => provider.GetRequiredService<MeshOutbox>());
    }
}
