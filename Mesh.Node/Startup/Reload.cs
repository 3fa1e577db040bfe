using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Mesh.Administration;
using Mesh.Configuration;
using Mesh.Primitives;

namespace Mesh.Node.Startup;

/// <summary>Reads the configuration of this process's nodes: their plans; or every fault, and no plan.</summary>
internal delegate (ImmutableArray<NodePlan> Plans, ImmutableArray<string> Faults) ReadPlans();

/// <summary>
/// Reloads the configuration on SIGHUP, and replaces the upstreams, the tokens, the level of the log and the gateway's certificate. If
/// there are faults, they are logged and nothing changes; one of them is an exposed pbm host that no token gives access to. Other changed
/// settings are logged, and apply at the next start.
/// </summary>
internal sealed class Reload : IDisposable
{
    private const string Log = "Mesh.Configuration";
    private const int MaxKeys = 10;
    private static readonly ImmutableArray<string> AppliedAtOnce =
        ["mesh.upstreams", "mesh.upstream-defaults", "mesh.access", "mesh.log.level"];

    private readonly ReadPlans _read;
    private readonly PosixSignalRegistration _registration;
    private readonly Lock _gate = new();
    private ImmutableArray<NodeHost> _hosts = []; // none until all have started
    private bool _isAsked;

    internal Reload(ReadPlans read)
    {
        _read = read;
        InheritedSignals.Restore(InheritedSignals.Hangup); // so that a node started by nohup reloads, too
        _registration = PosixSignalRegistration.Create(PosixSignal.SIGHUP, context =>
        {
            context.Cancel = true; // otherwise the signal ends the process
            lock (_gate)
            {
                _isAsked = true;
                TakeIfAsked();
            }
        });
    }

    public void Dispose() => _registration.Dispose();

    /// <summary>Called before the nodes stop: later signals are ignored.</summary>
    internal void OnStopping()
    {
        lock (_gate)
        {
            _hosts = [];
        }
    }

    /// <summary>Called when the nodes have started: a signal that came before is carried out.</summary>
    internal void OnStarted(ImmutableArray<NodeHost> hosts)
    {
        lock (_gate)
        {
            _hosts = hosts;
            TakeIfAsked();
        }
    }

    private void TakeIfAsked()
    {
        if (_isAsked && !_hosts.IsEmpty)
        {
            _isAsked = false;
            Take();
        }
    }

    private void Take()
    {
        var (plans, faults) = _read();
        foreach (var host in _hosts)
        {
            var log = host.LogOf(Log);
            var plan = plans.FirstOrDefault(plan => plan.Name == host.Plan.Name);
            faults = faults.IsEmpty ? FaultsOf(host, plan) : faults;
            if (plan is not null && faults.IsEmpty)
            {
                Apply(host, plan, log);
                continue;
            }

            log.ConfigurationNotTaken(string.Join(' ', faults));
        }
    }

    /// <summary>Why a valid configuration can't replace the one that this node started with.</summary>
    private static ImmutableArray<string> FaultsOf(NodeHost host, NodePlan? plan) =>
        plan is null
            ? [$"mesh.node.name is no longer {host.Plan.Name}. A node's name can change only at a restart."]
            : host.Plan.Options.Pbm.IsExposed && !PbmOptionsValidator.AnyForPbm(plan.Options.Tokens)
                ? [$"The new configuration has no token for pbm, but pbm listens on {host.Plan.Options.Pbm.Host} until the next restart. "
                    + "Keep at least one token for pbm."]
                : [];

    private static void Apply(NodeHost host, NodePlan plan, ILogger log)
    {
        host.Certificates.Check();
        host.Upstreams.Declare(plan.Upstreams.Sections, plan.Config);
        host.Tokens.Replace(plan.Options.Tokens);
        var hasCertificate = ReplaceCertificate(host, plan, log);
        log.ConfigurationTaken(plan.Upstreams.Sections.Length, plan.Options.Tokens.Length);
        var atOnce = hasCertificate ? AppliedAtOnce.Add("mesh.gateway.tls") : AppliedAtOnce;
        var (before, now) = (SettingsTree.Leaves(host.Plan.Config), SettingsTree.Leaves(plan.Config));
        var waiting = before.Keys.Union(now.Keys)
            .Where(key => !atOnce.Any(section => key == section || key.StartsWith(section + ".", StringComparison.Ordinal)))
            .Where(key => before.GetValueOrDefault(key)?.ToString() != now.GetValueOrDefault(key)?.ToString())
            .Order(StringComparer.Ordinal)
            .ToArray();
        if (waiting.Length > 0)
        {
            log.SettingsWait(waiting.Length, string.Join(", ", waiting.Take(MaxKeys)));
        }

        if (plan.HasExplicitLogLevel)
        {
            host.Plan.Terminal?.ShowAll();
        }

        host.Services.GetRequiredService<LogLevels>().Configure(plan.Options.Log.Level); // at last: it may silence the lines above
    }

    /// <summary>Replaces the gateway's certificate; the files may have other names, or other content.</summary>
    /// <returns>Whether TLS is on both before and after: it can't be turned on or off while a port is open.</returns>
    private static bool ReplaceCertificate(NodeHost host, NodePlan plan, ILogger log)
    {
        if (host.Certificate is not { } certificate || plan.Gateway.Tls is not { } files)
        {
            return false;
        }

        try
        {
            certificate.Replace(files);
        }
        catch (CryptographicException fault)
        {
            log.GatewayCertificateUnreadable(fault.Message);
        }

        return true;
    }
}
