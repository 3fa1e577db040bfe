using System.Diagnostics;
using Microsoft.Extensions.Hosting;

namespace Mesh.Hosting;

/// <summary>Runs an action when the application calls <c>Build</c>, before a factory's overrides are applied.</summary>
internal sealed class HostBuildObserver(IHostApplicationBuilder builder, Action onBuilding)
    : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    private IDisposable? _subscription;

    public void Start() => _subscription = DiagnosticListener.AllListeners.Subscribe(this);

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == "Microsoft.Extensions.Hosting")
        {
            // Only the factory may enable the event: see ProgramUnderTest.IsRunning. The subscription ends with the listener.
            _ = value.Subscribe(this, static (string _) => false);
        }
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value is { Key: "HostBuilding", Value: IHostBuilder host } && ReferenceEquals(host.Properties, builder.Properties))
        {
            _subscription?.Dispose();
            onBuilding();
        }
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }
}
