namespace Mesh.Tests;

/// <summary>A test with an actor system that logs nothing. It waits a minute where Akka would wait seconds: machines are busy.</summary>
public abstract class ActorTest(string hocon = "") : Akka.TestKit.Xunit2.TestKit($$"""
    akka {
      loglevel = OFF
      logger-startup-timeout = 1m
      test { single-expect-default = 1m, default-timeout = 1m, testkit-startup-timeout = 1m }
    }
    {{hocon}}
    """)
{
    /// <summary>Waits for a condition. Akka's own way would sleep for a tenth of the limit between two looks.</summary>
    protected static void WaitUntil(Func<bool> condition) => Assert.True(SpinWait.SpinUntil(condition, TimeSpan.FromMinutes(1)));
}
