using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;

namespace Mesh.Tests.Simulation;

/// <summary>The paths between machines, each with two separate directions, and the connections over them.</summary>
internal sealed class Network(World world, int machines)
{
    private static readonly TimeSpan SynRetry = TimeSpan.FromSeconds(1);

    private readonly bool[,] _cut = new bool[machines, machines];
    private readonly bool[] _blockedPorts = new bool[machines];
    private readonly double[,] _loss = new double[machines, machines];
    private readonly TimeSpan[,] _slow = new TimeSpan[machines, machines];
    private readonly TimeSpan[,] _stalledUntil = new TimeSpan[machines, machines];
    private readonly List<(SimSocket Dialler, SimSocket Listener)> _connections = [];
    private readonly SeededRandom _random = world.Random.Fork();

    /// <summary>What each machine has written so far: the number of writes, and the bytes.</summary>
    public (long Writes, long Bytes)[] Written { get; } = new (long Writes, long Bytes)[machines];

    public bool IsCut(int from, int to) => _cut[from, to];

    /// <summary>Counts a write of a machine.</summary>
    public void Count(int from, int bytes)
    {
        Written[from].Writes++;
        Written[from].Bytes += bytes;
    }

    public void Cut(int from, int to) => _cut[from, to] = true;

    public void Heal(int from, int to)
    {
        _cut[from, to] = false;
        foreach (var (dialler, listener) in _connections)
        {
            Release(dialler, from, listener, to);
            Release(listener, from, dialler, to);
        }
    }

    /// <summary>Returns whether a firewall drops the packets of the connections that other machines open to a machine.</summary>
    public bool IsPortBlocked(int machine) => _blockedPorts[machine];

    public void BlockPort(int machine) => _blockedPorts[machine] = true;

    public void OpenPort(int machine)
    {
        _blockedPorts[machine] = false;
        foreach (var (dialler, listener) in _connections)
        {
            dialler.Out.Release();
            listener.Out.Release();
        }
    }

    public void Slow(int from, int to, TimeSpan by) => _slow[from, to] = by;

    public void Lose(int from, int to, double probability) => _loss[from, to] = probability;

    /// <summary>Holds back everything that is sent from now on until this time.</summary>
    public void Stall(int from, int to, TimeSpan until) => _stalledUntil[from, to] = until;

    /// <summary>How long data takes that is sent now.</summary>
    public TimeSpan DelayOf(int from, int to)
    {
        var delay = _random.Seconds(0.00005, 0.0005) + (_slow[from, to] * _random.NextDouble() * 2);
        while (_random.Chance(_loss[from, to]))
        {
            delay += _random.Seconds(0.2, 0.4); // retransmitted after a timeout
        }

        return world.Now + delay < _stalledUntil[from, to] ? _stalledUntil[from, to] - world.Now : delay;
    }

    /// <summary>Opens a connection. A machine without a process refuses it, and one that is out of reach does not answer.</summary>
    public Task<ConnectionContext> ConnectAsync(SimProcess from, Machine to, CancellationToken cancellation)
    {
        var done = new TaskCompletionSource<ConnectionContext>();
        cancellation.UnsafeRegister(_ => done.TrySetCanceled(cancellation), null);
        Try(from, to, done);
        return done.Task;
    }

    /// <summary>Closes the connections of a process that has ended. Its machine resets them, unless it is off, too.</summary>
    public void Gone(SimProcess process)
    {
        foreach (var (dialler, listener) in _connections)
        {
            if (process.Machine.IsOn && dialler.Process == process && !dialler.IsClosed)
            {
                dialler.Out.Reset();
            }

            if (process.Machine.IsOn && listener.Process == process && !listener.IsClosed)
            {
                listener.Out.Reset();
            }
        }

        _connections.RemoveAll(pair => !pair.Dialler.Process.IsAlive && !pair.Listener.Process.IsAlive);
    }

    private void Try(SimProcess from, Machine to, TaskCompletionSource<ConnectionContext> done)
    {
        var (here, there) = (from.Machine.Index, to.Index);
        world.After(DelayOf(here, there) + DelayOf(there, here), () =>
        {
            if (done.Task.IsCompleted)
            {
                return;
            }

            if (!to.IsOn || IsPortBlocked(there) || IsCut(here, there) || IsCut(there, here))
            {
                world.After(SynRetry, () => Try(from, to, done));
            }
            else if (to.Process is { IsAlive: true } listening)
            {
                Open(from, listening, done);
            }
            else
            {
                from.Schedule(
                    TimeSpan.Zero, () => done.TrySetException(new SocketException((int)SocketError.ConnectionRefused)));
            }
        });
    }

    private void Open(SimProcess from, SimProcess to, TaskCompletionSource<ConnectionContext> done)
    {
        var (dialler, listener) = (new SimSocket(from), new SimSocket(to));
        dialler.Out = new Channel(world, this, dialler, listener, to.Machine.Index);
        listener.Out = new Channel(world, this, listener, dialler, to.Machine.Index);
        _connections.RemoveAll(pair => pair.Dialler.IsClosed && pair.Listener.IsClosed);
        _connections.Add((dialler, listener));
        to.Schedule(TimeSpan.Zero, () => to.Accept(listener));
        from.Schedule(TimeSpan.Zero, () =>
        {
            if (!done.TrySetResult(dialler))
            {
                dialler.Abort();
            }
        });
    }

    private void Release(SimSocket source, int from, SimSocket target, int to)
    {
        if (source.Process.Machine.Index == from && target.Process.Machine.Index == to)
        {
            world.After(_random.Seconds(0, 1.5), source.Out.Release);
        }
    }
}
