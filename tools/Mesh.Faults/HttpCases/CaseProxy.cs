using System.Collections.Immutable;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Mesh.Configuration;
using Mesh.Faults.Networks;
using Mesh.Faults.Processes;
using Mesh.Node.Startup;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Yarp.ReverseProxy.Configuration;

namespace Mesh.Faults.HttpCases;

/// <summary>A proxy that the cases are run through, set up as its documentation recommends.</summary>
/// <param name="Name">Its name in the table.</param>
/// <param name="Settings">What was set.</param>
/// <param name="Program">The program; null for one that is part of this process.</param>
/// <param name="StartAsync">Starts it on a port, in front of servers on these ports; disposal ends it.</param>
internal sealed record CaseProxy(
    string Name, string Settings, string? Program, Func<int, ImmutableArray<int>, Task<IAsyncDisposable>> StartAsync)
{
    internal const string Mesh = "Mesh";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    internal static ImmutableArray<CaseProxy> All { get; } =
    [
        new("nginx", "`proxy_http_version 1.1`, `keepalive`, the documented lines for WebSockets, `proxy_connect_timeout 1s`, `proxy_next_upstream` with all errors and 500 to 504 and 429, `client_max_body_size 0`, `max_fails=0`", "/usr/sbin/nginx", StartNginxAsync),
        new("HAProxy", "`timeout connect 1s`, `retry-on all-retryable-errors`, `retries 3`, `redispatch 1`, and no such retries of `POST`, as its manual advises", "/usr/sbin/haproxy", StartHaProxyAsync),
        new("YARP", "`MapReverseProxy`, round robin, otherwise default settings", null, StartYarpAsync),
        new(Mesh, "default settings, without health checks", null, StartMeshAsync),
    ];

    internal bool IsInstalled => Program is null || File.Exists(Program);

    /// <summary>Starts a node that forwards to the servers by host name.</summary>
    internal static async Task<IAsyncDisposable> StartMeshAsync(int port, ImmutableArray<int> backends)
    {
        var (plans, faults) = NodePlans.Read(1, [new HoconSource("cases.conf", $$"""
            mesh {
              node { name = cases, port = {{FreePorts.Next()}}, data-port = {{FreePorts.Next()}} }
              formation.alone = on
              gateway.port = {{port}}
              upstreams.echo {
                check.enabled = off
                instances { a.address = "http://127.0.0.1:{{backends[0]}}", b.address = "http://127.0.0.1:{{backends[1]}}" }
              }
            }
            petabridge.cmd.port = {{FreePorts.Next()}}
            """)], _ => null);
        var host = new NodeHost(plans.IsEmpty ? throw new InvalidOperationException(string.Join(' ', faults)) : plans[0]);
        await host.StartAsync().ConfigureAwait(false);
        for (var began = Stopwatch.GetTimestamp(); !host.State.Readiness.IsReady && Stopwatch.GetElapsedTime(began) < Patience;)
        {
            await Task.Delay(50).ConfigureAwait(false);
        }

        return new Ended(async () =>
        {
            await host.StopAsync().ConfigureAwait(false);
            await host.DisposeAsync().ConfigureAwait(false);
        });
    }

    private static async Task<IAsyncDisposable> StartYarpAsync(int port, ImmutableArray<int> backends)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore();
        builder.WebHost.ConfigureKestrel(server => server.Listen(IPAddress.Loopback, port));
        builder.Services.AddRoutingCore();
        builder.Services.AddReverseProxy().LoadFromMemory(
            [new RouteConfig { RouteId = "all", ClusterId = "echo", Match = new() { Path = "{**all}" } }],
            [
                new ClusterConfig
                {
                    ClusterId = "echo",
                    LoadBalancingPolicy = "RoundRobin",
                    Destinations = backends.ToDictionary(
                        backend => $"{backend}", backend => new DestinationConfig { Address = $"http://127.0.0.1:{backend}" }),
                },
            ]);
        var app = builder.Build();
        app.UseRouting();
        app.MapReverseProxy();
        await app.StartAsync().ConfigureAwait(false);
        return app;
    }

    private static Task<IAsyncDisposable> StartNginxAsync(int port, ImmutableArray<int> backends) => StartProgramAsync(port, folder =>
    {
        var file = Path.Combine(folder, "nginx.conf");
        File.WriteAllText(file, $$"""
            daemon off;
            pid {{folder}}/nginx.pid;
            error_log stderr crit;
            events { }
            http {
              access_log off;
              client_body_temp_path {{folder}}; proxy_temp_path {{folder}}; fastcgi_temp_path {{folder}}; uwsgi_temp_path {{folder}}; scgi_temp_path {{folder}};
              map $http_upgrade $connection_upgrade { default upgrade; '' ''; }
              upstream echo {
                {{string.Join(' ', backends.Select(backend => $"server 127.0.0.1:{backend} max_fails=0;"))}}
                keepalive 16;
              }
              server {
                listen 127.0.0.1:{{port}};
                client_max_body_size 0;
                location / {
                  proxy_pass http://echo;
                  proxy_http_version 1.1;
                  proxy_connect_timeout 1s;
                  proxy_set_header Upgrade $http_upgrade;
                  proxy_set_header Connection $connection_upgrade;
                  proxy_next_upstream error timeout http_500 http_502 http_503 http_504 http_429;
                }
              }
            }
            """);
        return new("/usr/sbin/nginx", ["-c", file, "-p", folder]);
    });

    private static Task<IAsyncDisposable> StartHaProxyAsync(int port, ImmutableArray<int> backends) => StartProgramAsync(port, folder =>
    {
        var file = Path.Combine(folder, "haproxy.cfg");
        File.WriteAllText(file, $"""
            defaults
              mode http
              timeout connect 1s
              timeout client 50s
              timeout server 50s
              retries 3
              option redispatch 1
              retry-on all-retryable-errors
            frontend in
              bind 127.0.0.1:{port}
              default_backend echo
            backend echo
              balance roundrobin
              http-request disable-l7-retry if METH_POST
            {string.Join('\n', backends.Select(backend => $"  server s{backend} 127.0.0.1:{backend}"))}

            """);
        return new("/usr/sbin/haproxy", ["-db", "-f", file]);
    });

    private static async Task<IAsyncDisposable> StartProgramAsync(int port, Func<string, ProcessStartInfo> configure)
    {
        var folder = Directory.CreateTempSubdirectory("mesh-http-cases-").FullName;
        var process = ChildProcess.Start(configure(folder), Path.Combine(folder, "output"));
        for (var began = Stopwatch.GetTimestamp(); ;)
        {
            try
            {
                using var probe = new TcpClient();
                await probe.ConnectAsync("127.0.0.1", port).ConfigureAwait(false);
                break;
            }
            catch (SocketException) when (!process.HasExited && Stopwatch.GetElapsedTime(began) < Patience)
            {
                await Task.Delay(20).ConfigureAwait(false);
            }
        }

        return new Ended(async () =>
        {
            process.Send(Signal.Terminate); // a killed nginx would leave its workers
            await process.EndsWithinAsync(Patience).ConfigureAwait(false);
            await process.DisposeAsync().ConfigureAwait(false);
            Directory.Delete(folder, recursive: true);
        });
    }

    private sealed class Ended(Func<Task> end) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync() => await end().ConfigureAwait(false);
    }
}
