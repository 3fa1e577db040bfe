using Mesh.Services;

namespace Mesh.Tests.Services;

public sealed class OverloadRuleTests
{
    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public void OnEnded_CanceledRunsBetweenThreeTimeouts_ShedsOnlyWithAWaitLimit(bool hasWaitLimit, bool isShedding)
    {
        var rule = new OverloadRule();

        Run(queuedAt: 0, leftAt: 19, deadline: 20, endedAt: 20);
        Run(queuedAt: 1, leftAt: 20, deadline: 31, endedAt: 22);
        Run(queuedAt: 3, leftAt: 22, deadline: 23, endedAt: 23);
        Run(queuedAt: 4, leftAt: 23, deadline: 34, endedAt: 25);
        Run(queuedAt: 6, leftAt: 25, deadline: 26, endedAt: 26);

        Assert.Equal(isShedding, rule.IsShedding(TimeSpan.FromSeconds(26)));

        void Run(int queuedAt, int leftAt, int deadline, int endedAt)
        {
            var wait = new QueueWait(TimeSpan.FromSeconds(queuedAt), TimeSpan.FromSeconds(leftAt), TimeSpan.FromSeconds(deadline));
            rule.OnEnded(wait, TimeSpan.FromSeconds(endedAt), Outcome.Unknown, isCanceled: endedAt < deadline, hasWaitLimit);
        }
    }
}
