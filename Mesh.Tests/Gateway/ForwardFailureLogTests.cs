using Mesh.Gateway.Forwarding;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Yarp.ReverseProxy.Forwarder;

namespace Mesh.Tests.Gateway;

public sealed class ForwardFailureLogTests : IDisposable
{
    private readonly FakeTimeProvider _clock = new();
    private readonly LogBuffer _lines;
    private readonly ILoggerFactory _logs;
    private readonly ForwardFailureLog _log;

    public ForwardFailureLogTests()
    {
        _lines = new LogBuffer(100, _clock);
        _logs = LoggerFactory.Create(logging => logging.AddProvider(_lines));
        _log = new ForwardFailureLog(_logs, _clock);
    }

    [Fact]
    public void ManyFailuresAreOneLineForEachUpstreamAndCause()
    {
        for (var request = 0; request < 500; request++)
        {
            Record("orders", Lost("Connection refused"));
            Record("files", Lost("Connection refused"));
            Record("orders", null, ForwarderError.ResponseBodyDestination, new IOException("outer", new IOException("The response ended prematurely")));
        }

        _clock.Advance(ThrottledLog.Pause);
        Record("orders", Lost("Connection reset"));

        Golden.Lines("forward-failures.txt", _lines.Last(100, LogFilter.None).Select(line => line.Message));
    }

    [Theory]
    [InlineData(ForwarderError.None, false)]
    [InlineData(ForwarderError.RequestBodyClient, false)]
    [InlineData(ForwarderError.RequestCanceled, false)]
    [InlineData(ForwarderError.ResponseBodyClient, false)]
    [InlineData(ForwarderError.Request, true)]
    public void WhatIsNoFailureOfTheUpstreamIsNotLogged(ForwarderError error, bool isAborted)
    {
        Record("orders", null, error, new IOException("gone"), isAborted);

        Assert.Empty(_lines.Last(100, LogFilter.None));
    }

    public void Dispose()
    {
        _logs.Dispose();
        _lines.Dispose();
    }

    private static RequestResult Lost(string detail) => new() { Outcome = Outcome.Unknown, Reason = Reason.ConnectionLost, Detail = detail };

    private void Record(
        string upstream, RequestResult? failure, ForwarderError error = ForwarderError.Request, Exception? fault = null, bool isAborted = false)
    {
        var context = new DefaultHttpContext { RequestAborted = new CancellationToken(isAborted) };
        context.Features.Set<IForwarderErrorFeature>(new ErrorFeature(error, fault));
        _log.Record(context, upstream, failure, error);
    }

    private sealed record ErrorFeature(ForwarderError Error, Exception? Exception) : IForwarderErrorFeature;
}
